package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
)

// UUIDPlaceholder is replaced by a UUID that ends with the message's number.
const UUIDPlaceholder = "{uuid}"

// UUIDMiddle is the same in every UUID of a message. It has the version 4 and the variant.
const UUIDMiddle = "-abcd-4abc-8abc-"

// NowPlaceholder is replaced by the time at which a message is sent.
const NowPlaceholder = "{now}"

// At returns a message with a time in the place of NowPlaceholder.
func (f Fixture) At(now time.Time) Fixture {
	fill := strings.NewReplacer(NowPlaceholder, now.UTC().Format("2006-01-02T15:04:05.000Z")).Replace
	if bytes.Contains(f.Body, []byte(NowPlaceholder)) {
		f.Body = []byte(fill(string(f.Body)))
	}
	f.Seed, f.Request, f.Headers = fill(f.Seed), fill(f.Request), maps.Clone(f.Headers)
	for name, text := range f.Headers {
		f.Headers[name] = fill(text)
	}
	return f
}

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
	return strings.ReplaceAll(strings.ReplaceAll(template, Placeholder, number), UUIDPlaceholder, id)
}

var wholeUUID = lazy.Regexp(`(?i)^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// TemplateFor returns the template that stands for a text of a real message. The filled template is as
// long as the text, so the length prefixes of Avro and Protobuf stay right.
func TemplateFor(message, text string) (string, error) {
	digits := len(strconv.FormatInt(FreshNumber(), 10))
	kept := len(text) - digits
	switch {
	case !strings.Contains(message, text):
		return "", fmt.Errorf("the message does not contain %q; the text must stand there uncompressed, as UTF-8. "+
			"If the ID is a binary number, as in Avro, send several real messages with --sample instead", text)
	case HasPlaceholder(message):
		return "", fmt.Errorf("the message already has %s or %s, which would change its length", Placeholder, UUIDPlaceholder)
	case wholeUUID().MatchString(text):
		return UUIDPlaceholder, nil
	case kept < 0:
		return "", fmt.Errorf("%q has %d bytes, and a message's number needs %d; "+
			"take a message with a longer ID, or send several real messages with --sample instead", text, len(text), digits)
	case strings.ToValidUTF8(text[:kept], "") != text[:kept]:
		return "", errors.New("the number would cut a character in two; take a sample whose ID ends with ASCII")
	}
	return text[:kept] + Placeholder, nil
}
