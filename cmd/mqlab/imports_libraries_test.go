package main

import "github.com/mqlab/mqlab/cmd/mqlab/internal/products"

// libraries returns the third-party modules and the codecs that each package may import. A package
// without an entry may import none. Test files are exempt.
func libraries() map[string][]string {
	const (
		amqp     = "mqlab/brokers/wire/amqp"
		kafka    = "mqlab/brokers/wire/kafka"
		pulsar   = "mqlab/brokers/wire/pulsar"
		remoting = "mqlab/brokers/wire/remoting"
		compress = "github.com/klauspost/compress"
		franz    = "github.com/twmb/franz-go"
		lz4      = "github.com/pierrec/lz4"
		pgx      = "github.com/jackc/pgx"
		redis    = "github.com/redis/go-redis"
		schema   = "github.com/google/jsonschema-go"
		sqlite   = "modernc.org/sqlite"
		term     = "golang.org/x/term"
		yaml     = "github.com/goccy/go-yaml"
	)
	return map[string][]string{
		"mqlab/assert":                    {schema},
		"mqlab/brokers/brokertest":        {"github.com/google/go-cmp", "go.uber.org/goleak"},
		"mqlab/brokers/kafka":             {kafka, franz},
		"mqlab/brokers/kafka/tap":         {kafka, franz, "github.com/xdg-go/scram"},
		"mqlab/brokers/pulsar":            {pulsar, "github.com/apache/pulsar-client-go", "github.com/prometheus/client_golang"},
		"mqlab/brokers/pulsar/tap":        {pulsar},
		"mqlab/brokers/rabbitmq":          {amqp, "github.com/rabbitmq/amqp091-go"},
		"mqlab/brokers/rabbitmq/tap":      {amqp},
		"mqlab/brokers/rocketmq":          {remoting, "github.com/apache/rocketmq-client-go"},
		"mqlab/brokers/rocketmq/tap":      {remoting},
		"mqlab/brokers/standin/amqp":      {amqp},
		"mqlab/brokers/standin/kafka":     {franz},
		"mqlab/brokers/standin/pulsar":    {pulsar},
		"mqlab/brokers/standin/remoting":  {remoting},
		"mqlab/brokers/wire/kafka":        {franz},
		"mqlab/brokers/wire/pulsar":       {compress, lz4, "google.golang.org/protobuf/encoding/protowire"},
		"mqlab/brokers/wire/remoting":     {compress + "/zstd", lz4},
		"mqlab/cmd/mqlab":                 {"github.com/spf13/cobra", "github.com/spf13/pflag"},
		"mqlab/cmd/mqlab/interactive":     {term},
		"mqlab/report":                    {schema, "github.com/mattn/go-runewidth"},
		"mqlab/labs/role/store":           {pgx, redis, sqlite},
		"mqlab/report/timeline":           {term, "github.com/mattn/go-runewidth"},
		"mqlab/compose/database":          {pgx, redis, "github.com/alicebob/miniredis"},
		"mqlab/compose/native":            {"github.com/shirou/gopsutil"},
		"mqlab/compose/rocketmq":          {remoting},
		"mqlab/docs/examples/payment":     {sqlite, "github.com/apache/rocketmq-client-go"},
		"mqlab/docs/examples/sms":         {sqlite, "github.com/apache/rocketmq-client-go"},
		"mqlab/observe/launch":            {"software.sslmate.com/src/go-pkcs12"},
		"mqlab/observe/tunnel":            {"golang.org/x/crypto/ssh"},
		"mqlab/observe/tracer":            {"golang.org/x/sys", "golang.org/x/net/dns/dnsmessage"},
		"mqlab/observe/wire":              {"golang.org/x/sys"},
		"mqlab/observe/moment":            {"github.com/hashicorp/golang-lru/v2"},
		"mqlab/scenario":                  {schema, "golang.org/x/sys"},
		"mqlab/labs/runner":               {"golang.org/x/sys"},
		"mqlab/evidence":                  {schema},
		"mqlab/observe/operation":         {pgx, compress, "go.mongodb.org/mongo-driver", "golang.org/x/net/http2"},
		"mqlab/observe/relay":             {"golang.org/x/net/http2"},
		"mqlab/observe/mock":              {"github.com/emersion/go-smtp", "github.com/emersion/go-sasl"},
		"mqlab/sandbox/probe":             {pgx, redis, "github.com/go-sql-driver/mysql", "go.mongodb.org/mongo-driver", "github.com/google/shlex"},
		"mqlab/sandbox/store/connect":     {pgx, sqlite, redis, "github.com/go-sql-driver/mysql", "go.mongodb.org/mongo-driver"},
		"mqlab/sandbox/store":             {redis, "go.mongodb.org/mongo-driver"},
		"mqlab/servicetest/protect/harm":  {"golang.org/x/sys"},
		"mqlab/scenario/source":           {yaml},
		"mqlab/internal/dotenv":           {"github.com/compose-spec/compose-go/v2/dotenv", "github.com/sirupsen/logrus"},
		"mqlab/internal/textfile":         {"golang.org/x/text"},
		"mqlab/cmd/mqlab/internal/corpus": {yaml, compress},

		"mqlab/observe/decrypt":  {"golang.org/x/crypto/chacha20poly1305"},
		"mqlab/sandbox/database": {pgx, redis, "go.mongodb.org/mongo-driver", "github.com/moby/sys/user"},
		"mqlab/sandbox/project":  {"github.com/moby/sys/capability"},
		"mqlab/sandbox/files":    {"golang.org/x/sys", "github.com/moby/sys/mountinfo"},
		"mqlab/sandbox/folder":   {"golang.org/x/sys"},
		"mqlab/sandbox/network":  {"golang.org/x/sys"},
		"mqlab/sandbox/registry": {franz + "/pkg/sr", "github.com/bufbuild/protocompile", "google.golang.org/protobuf"},

		"mqlab/observe/tracer/internal/entry": {"golang.org/x/sys"},
		"mqlab/observe/tracer/internal/image": {"golang.org/x/sys"},
		"mqlab/cmd/mqlab/internal/console":    {"github.com/spf13/cobra"},
		"mqlab/cmd/mqlab/internal/exit":       {"github.com/spf13/cobra"},
		"mqlab/cmd/mqlab/internal/testcmd":    {"github.com/spf13/cobra", "github.com/spf13/pflag", "github.com/google/shlex"},
		"mqlab/compose/container": {
			yaml, "github.com/testcontainers/testcontainers-go", "github.com/moby/moby", "github.com/containerd/errdefs",
			"github.com/distribution/reference", "github.com/magiconair/properties", "github.com/google/shlex",
			// Not the loader of compose-go, which slows the start of every mqlab process.
			"github.com/compose-spec/compose-go/v2/format", "github.com/compose-spec/compose-go/v2/template",
			"github.com/compose-spec/compose-go/v2/types",
		},
	}
}

// fences returns the folders that may import a third-party module, even in a test.
func fences() map[string][]string {
	homes := map[string][]string{
		"github.com/shirou/gopsutil":          {"mqlab/compose/native"},
		"github.com/testcontainers":           {"mqlab/compose/container"},
		"github.com/moby/moby":                {"mqlab/compose/container"},
		"github.com/containerd/errdefs":       {"mqlab/compose/container"},
		"modernc.org/sqlite":                  {"mqlab/sandbox", "mqlab/labs/role", "mqlab/docs/examples"},
		"github.com/jackc/pgx":                {"mqlab/observe/relay", "mqlab/observe/operation", "mqlab/sandbox", "mqlab/labs/role", "mqlab/compose/database"},
		"github.com/go-sql-driver/mysql":      {"mqlab/observe/relay", "mqlab/sandbox"},
		"go.mongodb.org/mongo-driver":         {"mqlab/observe/operation", "mqlab/sandbox"},
		"github.com/redis/go-redis":           {"mqlab/sandbox", "mqlab/servicetest", "mqlab/labs/role", "mqlab/compose/database"},
		"github.com/alicebob/miniredis":       {"mqlab/labs/role", "mqlab/compose/database"},
		"github.com/spf13/cobra":              {"mqlab/cmd/mqlab"},
		"github.com/goccy/go-yaml":            {"mqlab/scenario", "mqlab/compose/container", "mqlab/cmd/mqlab/internal/corpus"},
		"github.com/google/jsonschema-go":     {"mqlab/scenario", "mqlab/evidence", "mqlab/assert", "mqlab/labs/runner", "mqlab/report"},
		"github.com/prometheus/client_golang": {"mqlab/brokers/pulsar"},
		"google.golang.org/protobuf":          {"mqlab/brokers/wire/pulsar", "mqlab/sandbox/registry"},
	}
	for _, p := range products.All() {
		homes[p.Client] = append(homes[p.Client], "mqlab/brokers/"+p.Driver.Name(), "mqlab/brokers/wire/"+p.Driver.Name(), "mqlab/brokers/standin", "mqlab/servicetest") // the engine's tests contain programs
	}
	const rocketmq = "github.com/apache/rocketmq-client-go/v2"
	homes[rocketmq] = append(homes[rocketmq], "mqlab/docs/examples")
	const amqp, franz = "github.com/rabbitmq/amqp091-go", "github.com/twmb/franz-go"
	homes[amqp] = append(homes[amqp], "mqlab/cmd/mqlab") // a program in its tests
	homes[franz] = append(homes[franz], "mqlab/sandbox/registry")
	return homes
}
