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
	id := UUIDStart(number) + UUIDMiddle + padding(len(number)) + number
	return strings.ReplaceAll(strings.ReplaceAll(template, Placeholder, number), UUIDPlaceholder, id)
}

// lastGroup is the length of that part of a UUID.
const lastGroup = 12

func padding(digits int) string { return strings.Repeat("a", max(0, lastGroup-digits)) }

func numberLength() int { return len(strconv.FormatInt(FreshNumber(), 10)) }

// IsUUID reports whether a whole text is a UUID.
func IsUUID(text string) bool { return wholeUUID().MatchString(text) }

// NumberedLike returns a template for an ID of a text message, in the form of that ID. Different IDs stay different, unless
// they are mere numbers. It keeps all of an ID or nothing, because no filter would recognize a part of a secret.
func NumberedLike(id string) string {
	const objectID = 24 // hexadecimal digits in MongoDB
	switch digest := UUIDStart(id); {
	case strings.Trim(id, "0123456789") == "":
		return Placeholder
	case IsUUID(id):
		return digest + "-aaaa-4aaa-8aaa-" + padding(numberLength()) + Placeholder
	case len(id) >= objectID && strings.Trim(id, "0123456789abcdef") == "":
		return digest + strings.Repeat("a", len(id)-len(digest)-numberLength()) + Placeholder
	}
	return id + "-" + Placeholder
}

var wholeUUID = lazy.Regexp(`(?i)^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// TemplateFor returns the template that stands for a text of a real message. The filled template is as
// long as the text, so the length prefixes of Avro and Protobuf stay right.
func TemplateFor(message, text string) (string, error) {
	digits := numberLength()
	kept := len(text) - digits
	switch {
	case !strings.Contains(message, text):
		return "", fmt.Errorf("the message does not contain %q; the text must stand there uncompressed, as UTF-8. "+
			"If the ID is a binary number, as in Avro, send several real messages with --sample instead", text)
	case HasPlaceholder(message):
		return "", fmt.Errorf("the message already has %s or %s, which would change its length", Placeholder, UUIDPlaceholder)
	case IsUUID(text):
		return UUIDPlaceholder, nil
	case kept < 0:
		return "", fmt.Errorf("%q has %d bytes, and a message's number needs %d; "+
			"take a message with a longer ID, or send several real messages with --sample instead", text, len(text), digits)
	case strings.ToValidUTF8(text[:kept], "") != text[:kept]:
		return "", errors.New("the number would cut a character in two; take a sample whose ID ends with ASCII")
	}
	return text[:kept] + Placeholder, nil
}
