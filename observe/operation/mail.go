package operation

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"slices"
	"strings"
)

// MailText returns the headers and the parts of a mail without their encodings, which would hide or split a
// message's number. A malformed mail stays as it is.
func MailText(raw []byte) string {
	const deepestPart = 8
	m, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return string(raw)
	}
	var text strings.Builder
	writePart(&text, m.Header, m.Body, deepestPart)
	return text.String()
}

func writePart(text *strings.Builder, header mail.Header, body io.Reader, depth int) {
	// Digits are the same in nearly all charsets.
	words := mime.WordDecoder{CharsetReader: func(_ string, r io.Reader) (io.Reader, error) { return r, nil }}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		value, _ := words.DecodeHeader(strings.Join(header[name], ", ")) // only a charset can fail
		fmt.Fprintf(text, "%s: %s\n", name, value)
	}
	if _, options, _ := mime.ParseMediaType(header.Get("Content-Type")); options["boundary"] != "" && depth > 0 {
		parts := multipart.NewReader(body, options["boundary"])
		for part, err := parts.NextRawPart(); err == nil; part, err = parts.NextRawPart() {
			writePart(text, mail.Header(part.Header), part, depth-1)
		}
		return
	}
	switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	fmt.Fprintf(text, "\n%s\n", beginning(body))
}
