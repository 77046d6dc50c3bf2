# A consumer whose database holds a million older payments, and 300,000 accounts. ROWS sets another number of payments.
prepare: |
  : "${ROWS:=1000000}"
  # schema NUMBERS TEXT prints the SQL. NUMBERS has the column seq from 1 to ROWS, and TEXT makes an ID of it.
  schema() {
    echo "CREATE TABLE payments (id varchar(40) PRIMARY KEY, account int, amount int);
      CREATE TABLE accounts (id int PRIMARY KEY, balance int);
      INSERT INTO payments SELECT $2, seq % 1000, seq % 500 FROM $1;
      INSERT INTO accounts SELECT seq + 6, 0 FROM $1 WHERE seq <= 300000;"
  }
  orders() { rabbitmq --queue orders --message "$ORDER" "$@" -- python big_ledger.py; }
  on_postgres() {
    start_postgres
    schema "generate_series(1, $ROWS) seq" "'old-' || seq" | sql
    STORE=postgres orders "$@"
  }
  on_mysql() {
    start_mariadb
    schema "seq_1_to_$ROWS" "concat('old-', seq)" | mariadb --no-defaults -h127.0.0.1 -P"$DB_PORT" shop
    STORE=mysql orders "$@"
  }
  on_sqlite() {
    schema "(WITH n(seq) AS (SELECT 1 UNION ALL SELECT seq + 1 FROM n WHERE seq < $ROWS) SELECT seq FROM n)" "'old-' || seq" |
      python -c 'import sqlite3, sys; sqlite3.connect("shop.db").executescript(sys.stdin.read())'
    STORE=sqlite orders "$@"
  }
cases:
  million-rows-postgres:
    why: The payment and the balance are one transaction.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres
  million-rows-mysql:
    why: The payment and the balance are one transaction.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_mysql
  million-rows-sqlite:
    why: The payment and the balance are one transaction.
    truth: {verdict: SAFE}
    run: on_sqlite
  million-rows-postgres-loses-credit:
    why: After a crash between the commits, the redelivery finds the payment, and skips the balance.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'big_ledger.py:32'}
    run: BUG=1 on_postgres --fail-fast
  million-rows-mysql-loses-credit:
    why: After a crash between the commits, the redelivery finds the payment, and skips the balance.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'big_ledger.py:32'}
    run: BUG=1 on_mysql --fail-fast
  million-rows-sqlite-loses-credit:
    why: After a crash between the commits, the redelivery finds the payment, and skips the balance.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'big_ledger.py:32'}
    run: BUG=1 on_sqlite --fail-fast
