package operation

// Account is the part of a database's address that a client's requests show.
type Account struct {
	Protocol                 Protocol
	User, Password, Database string
}

// AccountOf returns what a single write shows of a login. The protocol is Unknown unless it is a database's.
func AccountOf(data []byte) Account {
	var c Connection
	c.decode(data)
	switch d := c.decoder.(type) {
	case *postgres:
		return Account{Protocol: PostgreSQL, User: d.user, Database: d.database}
	case *mysql:
		return Account{Protocol: MySQL, User: d.user, Database: d.database}
	case *redis:
		return Account{Protocol: Redis, User: d.user, Password: d.password, Database: d.database}
	case *mongo:
		return Account{Protocol: MongoDB, User: d.user}
	}
	return Account{}
}
