package scenario

import (
	"errors"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// UUIDPlaceholder is replaced by a UUID that ends with the message's number.
const UUIDPlaceholder = "{uuid}"

// UUIDMiddle is the same in every UUID of a message. It has the version 4 and the variant.
const UUIDMiddle = "-abcd-4abc-8abc-"

// HasPlaceholder reports whether a template differs from message to message.
func HasPlaceholder(template string) bool {
	return strings.Contains(template, Placeholder) || strings.Contains(template, UUIDPlaceholder)
}

// UUIDStart returns the first group of a message's UUID. That is a checksum of its number, because logs often show only
// that part.
func UUIDStart(number string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(number))) }

// fill replaces the placeholders of a template. In a UUID only letters touch the number.
func fill(template, number string) string {
	const lastGroup = 12
	padding := strings.Repeat("a", max(0, lastGroup-len(number)))
	id := UUIDStart(number) + UUIDMiddle + padding + number
	return strings.NewReplacer(Placeholder, number, UUIDPlaceholder, id).Replace(template)
}

var wholeUUID = lazy.Regexp(`(?i)^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// TemplateFor returns the template that stands for a text of a real message. The filled template is as
// long as the text, so the length prefixes of Avro and Protobuf stay right.
func TemplateFor(message, text string) (string, error) {
	digits := len(strconv.FormatInt(FreshNumber(), 10))
	kept := len(text) - digits
	switch {
	case !strings.Contains(message, text):
		return "", fmt.Errorf("the message does not contain %q; the text must stand there uncompressed, as UTF-8", text)
	case HasPlaceholder(message):
		return "", fmt.Errorf("the message already has %s or %s, which would change its length", Placeholder, UUIDPlaceholder)
	case wholeUUID().MatchString(text):
		return UUIDPlaceholder, nil
	case kept < 0:
		return "", fmt.Errorf("%q has %d bytes, and a message's number needs %d; "+
			"take a sample with a longer ID", text, len(text), digits)
	case strings.ToValidUTF8(text[:kept], "") != text[:kept]:
		return "", errors.New("the number would cut a character in two; take a sample whose ID ends with ASCII")
	}
	return text[:kept] + Placeholder, nil
}
