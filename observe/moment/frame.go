package moment

import "fmt"

// Frame is a place in the user's source code.
type Frame struct {
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty" jsonschema:"absent if a framework acts around the function, as for @Transactional"`
	Function string `json:"function,omitempty"`
	// Code holds the lines around Line, and First is the number of the first.
	Code  []string `json:"code,omitempty" jsonschema:"the lines around the line"`
	First int      `json:"first,omitempty" jsonschema:"the number of the first line of code"`
}

// String returns FILE:LINE.
func (f Frame) String() string {
	if f.Line == 0 {
		return "the framework, around " + f.Function + "()"
	}
	return fmt.Sprintf("%s:%d", f.File, f.Line)
}

// Text returns the code of the line, or "".
func (f Frame) Text() string {
	if i := f.Line - f.First; i >= 0 && i < len(f.Code) {
		return f.Code[i]
	}
	return ""
}
