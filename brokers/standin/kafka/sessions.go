package kafka

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// forgetFetchSessions removes the fetch sessions from kfake's saved state, since those of Kafka end with the broker.
// kfake would restore them without their topic IDs, and the Java client would then ignore every record.
func forgetFetchSessions(dir string) error {
	path := filepath.Join(dir, "session_state.json")
	saved, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var state map[string]json.RawMessage
	if json.Unmarshal(saved, &state) != nil { // a kill has cut the file short
		return os.Remove(path)
	}
	delete(state, "fetchSessions")
	if saved, err = json.Marshal(state); err != nil {
		return err
	}
	return os.WriteFile(path, saved, 0o600)
}
