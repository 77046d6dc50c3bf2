// Payment charges for a membership, and sometimes never grants the membership.
//
// POST /pay/ORDER commits the payment and then publishes the grant. A failed publish is only logged.
// With -cure, the grant is a half message, and the broker checks undecided grants against the database.
package main

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"log"
	"net/http"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
	_ "modernc.org/sqlite"
)

const topic = "grants"

var (
	cure   = flag.Bool("cure", false, "send the grant as a half message")
	listen = flag.String("listen", "127.0.0.1:8080", "the service's address")
)

func main() {
	flag.Parse()
	rlog.SetLogLevel("fatal")
	db, err := sql.Open("sqlite", "shop.db?_pragma=busy_timeout(10000)")
	check(err)
	_, err = db.ExecContext(context.Background(), "CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, state)")
	check(err)
	options := []producer.Option{producer.WithNameServer([]string{"127.0.0.1:9876"}), producer.WithGroupName("payment")}
	pay := commitThenSend
	if *cure {
		pay = sendHalfThenCommit
	}
	handle := pay(shop{db}, options)
	http.HandleFunc("POST /pay/{order}", func(w http.ResponseWriter, r *http.Request) {
		if err := handle(r.Context(), r.PathValue("order")); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	log.Fatal(http.ListenAndServe(*listen, nil))
}

func commitThenSend(s shop, options []producer.Option) func(context.Context, string) error {
	p, err := rocketmq.NewProducer(options...)
	check(err)
	check(p.Start())
	return func(ctx context.Context, order string) error {
		if _, err := s.settle(ctx, order, "paid"); err != nil {
			return err
		}
		if _, err := p.SendSync(ctx, primitive.NewMessage(topic, []byte(order))); err != nil {
			log.Println("send failed:", err)
		}
		return nil
	}
}

func sendHalfThenCommit(s shop, options []producer.Option) func(context.Context, string) error {
	p, err := rocketmq.NewTransactionProducer(s, options...)
	check(err)
	check(p.Start())
	return func(ctx context.Context, order string) error {
		result, err := p.SendMessageInTransaction(ctx, primitive.NewMessage(topic, []byte(order)))
		if err == nil && result.State != primitive.CommitMessageState {
			err = fmt.Errorf("the payment of %s is not committed", order)
		}
		return err
	}
}

type shop struct{ db *sql.DB }

// settle gives an order a state unless it has a state already, and returns the order's state.
func (s shop) settle(ctx context.Context, order, wanted string) (state string, err error) {
	if _, err := s.db.ExecContext(ctx, "INSERT OR IGNORE INTO orders VALUES (?, ?)", order, wanted); err != nil {
		return "", err
	}
	err = s.db.QueryRowContext(ctx, "SELECT state FROM orders WHERE id = ?", order).Scan(&state)
	return state, err
}

// ExecuteLocalTransaction runs when the broker has the half message.
func (s shop) ExecuteLocalTransaction(m *primitive.Message) primitive.LocalTransactionState {
	return decision(s.settle(context.Background(), string(m.Body), "paid"))
}

// CheckLocalTransaction cancels an unpaid order, so that a slow handler cannot pay it after the rollback.
func (s shop) CheckLocalTransaction(m *primitive.MessageExt) primitive.LocalTransactionState {
	return decision(s.settle(context.Background(), string(m.Body), "cancelled"))
}

func decision(state string, err error) primitive.LocalTransactionState {
	switch {
	case err != nil:
		return primitive.UnkonwnState
	case state == "paid":
		return primitive.CommitMessageState
	}
	return primitive.RollbackMessageState
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
