package verdict

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
)

func TestAnAdviceNamesOnlyTheSettingOfALibraryInUse(t *testing.T) {
	t.Parallel()
	for want, libraries := range map[string][]string{
		"spring.kafka.consumer.enable-auto-commit":  {"org/apache/kafka/clients/consumer", "org/springframework/kafka/listener"},
		"enable_auto_commit=False to KafkaConsumer": {"kafka"},
		"kgo.DisableAutoCommit":                     {"github.com/twmb/franz-go/pkg/kgo"},
		"":                                          {"kafka_helpers", "celery"},
	} {
		got := Test{libraries: libraries}.settingFor(&finding{Finding: evidence.Finding{Cause: timerCommit.word}})
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("with %q, the advice is %q, want %q", libraries, got, want)
		}
	}
}
