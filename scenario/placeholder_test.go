package scenario

import (
	"strconv"
	"strings"
	"testing"
)

func TestTemplatesKeepLengths(t *testing.T) {
	for _, text := range []string{"order-000000000017", "4711471147", "0F8FAD5B-D9CB-469F-A165-70867728950E"} {
		message := "\x00\x24" + text + "\xc8\x01" + text
		template, err := TemplateFor(message, text)
		if err != nil {
			t.Fatal(err)
		}
		var sc Scenario
		sc.SetMessage(strings.ReplaceAll(message, text, template))
		n := FreshNumber()
		body := string(sc.Generate("1", n).Body)
		if len(body) != len(message) || strings.Count(body, strconv.FormatInt(n, 10)) != 2 {
			t.Errorf("%q becomes %q", message, body)
		}
	}
	for text, want := range map[string]string{"order-1": "longer ID", "absent": "does not contain"} {
		if _, err := TemplateFor("order-1", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestMessageNames(t *testing.T) {
	if id := (&Scenario{Message: `{"id":{n}}`}).Generate("1", 7).Envelope.MessageID; id != "7" {
		t.Errorf("a JSON number is named %q", id)
	}
	f := (&Scenario{Message: `{"id": "{uuid}"}`, Seed: "{uuid}"}).Generate("1", 496160995)
	if id := f.Envelope.MessageID; !wholeUUID().MatchString(id) || !strings.HasSuffix(id, "a496160995") || f.Seed != id {
		t.Errorf("the UUID is %q, and in the seed %q", id, f.Seed)
	}
}
