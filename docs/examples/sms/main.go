// Sms sends verification codes, and sometimes sends a code twice.
//
// POST /codes/SERIAL publishes an order for a text message, and tries once more after a timeout. The
// consumer recognizes a duplicate by its message ID, but the second attempt has a new ID. With
// -cure, the consumer goes by the serial number.
package main

import (
	"context"
	"database/sql"
	"flag"
	"log"
	"net/http"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
	_ "modernc.org/sqlite"
)

const topic = "sms-send"

var (
	cure   = flag.Bool("cure", false, "recognize a duplicate by its serial number")
	listen = flag.String("listen", "127.0.0.1:8080", "the service's address")
)

func main() {
	flag.Parse()
	rlog.SetLogLevel("fatal")
	db, err := sql.Open("sqlite", "sms.db?_pragma=busy_timeout(10000)&_txlock=immediate")
	check(err)
	_, err = db.ExecContext(context.Background(),
		"CREATE TABLE IF NOT EXISTS consumed (key PRIMARY KEY); CREATE TABLE IF NOT EXISTS texts (serial)")
	check(err)
	nameServer := primitive.NamesrvAddr{"127.0.0.1:9876"}

	p, err := rocketmq.NewProducer(producer.WithNameServer(nameServer), producer.WithRetry(0))
	check(err)
	check(p.Start())
	http.HandleFunc("POST /codes/{serial}", func(w http.ResponseWriter, r *http.Request) {
		serial := []byte(r.PathValue("serial"))
		_, err := p.SendSync(r.Context(), primitive.NewMessage(topic, serial))
		if err != nil {
			log.Println("send failed, retry once:", err)
			_, err = p.SendSync(r.Context(), primitive.NewMessage(topic, serial))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})

	c, err := rocketmq.NewPushConsumer(consumer.WithNameServer(nameServer), consumer.WithGroupName("sms"),
		consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset), consumer.WithInstance("consumer"))
	check(err)
	check(c.Subscribe(topic, consumer.MessageSelector{},
		func(ctx context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
			check(text(ctx, db, messages[0]))
			return consumer.ConsumeSuccess, nil
		}))
	check(c.Start())
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// text hands a text message to the gateway, which reads the table texts.
func text(ctx context.Context, db *sql.DB, m *primitive.MessageExt) error {
	serial, key := string(m.Body), m.MsgId
	if *cure {
		key = serial
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() //nolint:errcheck // fails after the commit
	marked, err := tx.ExecContext(ctx, "INSERT OR IGNORE INTO consumed VALUES (?)", key)
	if err != nil {
		return err
	}
	if n, err := marked.RowsAffected(); n == 0 {
		return err
	}
	if _, err := tx.ExecContext(ctx, "INSERT INTO texts VALUES (?)", serial); err != nil {
		return err
	}
	return tx.Commit()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
