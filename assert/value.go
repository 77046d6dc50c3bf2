package assert

// Value is a measured value, with a field for each type.
type Value struct {
	Text    string   `json:"value,omitempty" jsonschema:"the value as text; absent if the value could not be measured"`
	Number  *int64   `json:"number,omitempty" jsonschema:"the value, if a whole number"`
	List    []string `json:"list,omitzero" jsonschema:"the value, if a list"`
	Balance *Balance `json:"balance,omitempty" jsonschema:"the value, if the result of a delivery check"`
}

func valueOf(v any) Value {
	out := Value{Text: show(v)}
	if n, ok := number(v); ok {
		out.Number = &n
	}
	if b, ok := v.(Balance); ok {
		out.Balance = &b
	}
	out.List, _ = v.([]string)
	return out
}
