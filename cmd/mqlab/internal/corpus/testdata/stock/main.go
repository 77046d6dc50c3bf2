// Stock reserves, sells and releases stock as orders are created, paid, cancelled and refunded.
// As in production, it has a pool, migrations, retries with backoff, a dead-letter topic, an outbox
// relay, a scheduler, a cache, health and metrics endpoints, a span exporter and JSON logs.
//
// "stock" serves, and "stock emit ORDER TYPE..." publishes events. "stock apply ORDER TYPE..." handles
// events without Kafka, to show a bug without mqlab. The variable BUG selects a seeded bug.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"expvar"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

type event struct {
	ID    string `json:"event_id"`
	Type  string `json:"type"`
	Order string `json:"order_id"`
	SKU   string `json:"sku"`
	Qty   int    `json:"qty"`
}

var (
	bug        = os.Getenv("BUG")
	ctx        = context.Background()
	db         *pgxpool.Pool
	handled    = expvar.NewMap("events_handled")
	backlog    = expvar.NewInt("open_reservations")
	warehouses sync.Map
	spans      = make(chan map[string]any, 2048)
	migrations = []string{
		`CREATE TABLE stock (sku text PRIMARY KEY, warehouse text, received int, available int);
		 CREATE TABLE reservations (order_id text PRIMARY KEY, sku text, qty int, state text, at timestamptz DEFAULT now());
		 INSERT INTO stock VALUES ('mug', 'north', 100000, 100000)`,
		`CREATE TABLE inbox (event_id text PRIMARY KEY, at timestamptz DEFAULT now());
		 CREATE TABLE movements (id bigserial PRIMARY KEY, order_id text, kind text, warehouse text, delta int);
		 CREATE TABLE outbox (id bigserial PRIMARY KEY, key text, payload text)`,
	}
)

var errDuplicate = errors.New("duplicate")

func must[T any](v T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return v
}

func migrate(tx pgx.Tx) error {
	var version int
	must(tx.Exec(ctx, `SELECT pg_advisory_xact_lock(7); CREATE TABLE IF NOT EXISTS schema_versions (version int)`))
	must(0, tx.QueryRow(ctx, `SELECT count(*) FROM schema_versions`).Scan(&version))
	for ; version < len(migrations); version++ {
		must(tx.Exec(ctx, migrations[version]))
		must(tx.Exec(ctx, `INSERT INTO schema_versions VALUES ($1)`, version))
	}
	return nil
}

func warehouse(sku string) (name string, err error) {
	if v, ok := warehouses.Load(sku); ok {
		return v.(string), nil
	}
	if err = db.QueryRow(ctx, `SELECT warehouse FROM stock WHERE sku = $1`, sku).Scan(&name); err == nil {
		warehouses.Store(sku, name)
	}
	return name, err
}

// reserve returns the new state, or "" for a duplicate. The reservation's key is the duplicate check.
func reserve(tx pgx.Tx, e event) (string, error) {
	lock := " FOR UPDATE"
	if bug == "lost-update" || bug == "oversell" {
		lock = ""
	}
	var available int
	if err := tx.QueryRow(ctx, `SELECT available FROM stock WHERE sku = $1`+lock, e.SKU).Scan(&available); err != nil {
		return "", err
	}
	state := "reserved"
	if available < e.Qty {
		state = "rejected"
	}
	tag, err := tx.Exec(ctx, `INSERT INTO reservations (order_id, sku, qty, state) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`, e.Order, e.SKU, e.Qty, state)
	switch {
	case err != nil && bug == "any-error-is-duplicate":
		return "", errDuplicate
	case err != nil || tag.RowsAffected() == 0:
		return "", err
	case state == "rejected":
	case bug == "lost-update":
		_, err = tx.Exec(ctx, `UPDATE stock SET available = $2 WHERE sku = $1`, e.SKU, available-e.Qty)
	default:
		_, err = tx.Exec(ctx, `UPDATE stock SET available = available - $2 WHERE sku = $1`, e.SKU, e.Qty)
	}
	return state, err
}

var transitions = map[string][2]string{"paid": {"reserved", "sold"}, "cancelled": {"reserved", "released"}, "refunded": {"sold", "returned"}}
var signs = map[string]int{"reserved": -1, "released": 1, "returned": 1}

func advance(tx pgx.Tx, e event) (string, error) {
	from, to := transitions[e.Type][0], transitions[e.Type][1]
	if _, err := tx.Exec(ctx, `SELECT 1 FROM stock WHERE sku = $1 FOR UPDATE`, e.SKU); err != nil {
		return "", err
	}
	tag, err := tx.Exec(ctx, `INSERT INTO inbox (event_id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
	if err != nil || tag.RowsAffected() == 0 {
		return "", err
	}
	if bug == "resurrect" && to == "released" { // tidies up, and so removes the duplicate check of "created"
		tag, err = tx.Exec(ctx, `DELETE FROM reservations WHERE order_id = $1 AND state = $2`, e.Order, from)
	} else {
		tag, err = tx.Exec(ctx, `UPDATE reservations SET state = $3 WHERE order_id = $1 AND state = $2`, e.Order, from, to)
	}
	if err != nil || tag.RowsAffected() == 0 {
		return "", err
	}
	_, err = tx.Exec(ctx, `UPDATE stock SET available = available + $2 WHERE sku = $1`, e.SKU, signs[to]*e.Qty)
	return to, err
}

func handle(e event) error {
	place, err := warehouse(e.SKU)
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		step := advance
		if e.Type == "created" {
			step = reserve
		}
		state, err := step(tx, e)
		if err != nil || state == "" {
			return err
		}
		if _, err = tx.Exec(ctx, `INSERT INTO movements (order_id, kind, warehouse, delta) VALUES ($1, $2, $3, $4)`, e.Order, state, place, signs[state]*e.Qty); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, `INSERT INTO outbox (key, payload) VALUES ($1, $2)`, e.Order, fmt.Sprintf(`{"type":"stock.%s","order_id":%q}`, state, e.Order))
		return err
	})
}

// process returns once the record is handled or among the dead letters. Retries stay in place, to keep the order.
func process(kafka *kgo.Client, r *kgo.Record) {
	var e event
	began, bad := time.Now(), json.Unmarshal(r.Value, &e) != nil
	for wait := 200 * time.Millisecond; ; wait = min(2*wait, 5*time.Second) {
		var err error
		if bad {
			err = kafka.ProduceSync(ctx, &kgo.Record{Topic: "orders.dlq", Key: r.Key, Value: r.Value}).FirstErr()
		} else {
			err = handle(e)
			bad = errors.Is(err, pgx.ErrNoRows)
		}
		if err == nil || errors.Is(err, errDuplicate) {
			break
		}
		slog.Error("will retry", "order", e.Order, "err", err)
		time.Sleep(wait)
	}
	handled.Add(e.Type, 1)
	slog.Info("handled", "order", e.Order, "type", e.Type, "offset", r.Offset)
	select {
	case spans <- map[string]any{"name": "orders process", "order.id": e.Order, "ns": time.Since(began)}:
	default:
	}
}

func relay(kafka *kgo.Client) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		var ids []int64
		rows, _ := tx.Query(ctx, `SELECT id, key, payload FROM outbox ORDER BY id LIMIT 100 FOR UPDATE`)
		records, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*kgo.Record, error) {
			r := &kgo.Record{Topic: "stock-events"}
			ids = append(ids, 0)
			return r, row.Scan(&ids[len(ids)-1], &r.Key, &r.Value)
		})
		if err != nil || len(records) == 0 {
			return err
		}
		if err = kafka.ProduceSync(ctx, records...).FirstErr(); err == nil {
			_, err = tx.Exec(ctx, `DELETE FROM outbox WHERE id = ANY($1)`, ids)
		}
		return err
	})
}

func export() error {
	var batch []map[string]any
	for len(spans) > 0 {
		batch = append(batch, <-spans)
	}
	if batch == nil {
		return nil
	}
	client := http.Client{Timeout: 5 * time.Second}
	answer, err := client.Post(os.Getenv("OTLP")+"/v1/traces", "application/json", bytes.NewReader(must(json.Marshal(batch))))
	if err != nil {
		return err
	}
	return answer.Body.Close()
}

func housekeeping() error {
	var open int64
	err := db.QueryRow(ctx, `SELECT count(*) FROM reservations WHERE state = 'reserved'`).Scan(&open)
	backlog.Set(open)
	if err == nil {
		_, err = db.Exec(ctx, `DELETE FROM inbox WHERE at < now() - interval '30 days'`)
	}
	return err
}

func every(d time.Duration, name string, job func() error) {
	for range time.Tick(d) {
		if err := job(); err != nil {
			slog.Error(name, "err", err)
		}
	}
}

func events(args []string) (list []event) {
	for _, kind := range args[1:] {
		list = append(list, event{kind + "-" + args[0], kind, args[0], "mug", 1})
	}
	return list
}

func main() {
	if len(os.Args) > 2 && os.Args[1] == "emit" {
		kafka := must(kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")), kgo.ProducerBatchCompression(kgo.NoCompression())))
		for _, e := range events(os.Args[2:]) {
			must(kafka.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: []byte(e.Order), Value: must(json.Marshal(e))}).First())
		}
		return
	}
	slog.SetDefault(slog.New(slog.NewJSONHandler(must(os.OpenFile("logs/stock.json", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)), nil)))
	db = must(pgxpool.New(ctx, os.Getenv("PG")+"?sslmode=prefer&pool_max_conns=5"))
	must(0, pgx.BeginFunc(ctx, db, migrate))
	if len(os.Args) > 2 {
		for _, e := range events(os.Args[2:]) {
			must(0, handle(e))
		}
		return
	}
	serve()
}

func serve() {
	kafka := must(kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")), kgo.ConsumerGroup("stock"), kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll()))
	http.HandleFunc("/healthz", func(w http.ResponseWriter, r *http.Request) {
		if db.Ping(r.Context()) != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	go func() { must(0, http.ListenAndServe("127.0.0.1:"+os.Getenv("HTTP_PORT"), nil)) }()
	go every(500*time.Millisecond, "relay", func() error { return relay(kafka) })
	go every(5*time.Second, "export", export)
	go every(10*time.Second, "housekeeping", housekeeping)
	stop, _ := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	for stop.Err() == nil {
		records := kafka.PollRecords(stop, 50).Records()
		for _, r := range records {
			process(kafka, r)
		}
		for try := 0; len(records) > 0 && try < 3; try++ {
			err := kafka.CommitRecords(ctx, records...)
			if err == nil {
				break
			}
			slog.Warn("commit", "err", err)
		}
		kafka.AllowRebalance()
	}
	kafka.CloseAllowingRebalance()
}
