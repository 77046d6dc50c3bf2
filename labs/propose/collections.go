package propose

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/lazy"
)

var (
	plainCollection = lazy.Regexp(`^\w+$`)
	changesFields   = lazy.Regexp(`\$(set|inc|push)\x00`)
	// arrayField matches a field of a document's row, up to the end of its array.
	arrayField = lazy.Regexp(`[{ ](\w+): (\[[^\]]*)`)
)

// collections searches the collections of MongoDB to which the program has written.
func (s *search) collections(ctx context.Context, at store, leads []Lead) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	u, _ := url.Parse(at.address) // made from a URL
	if options := u.Query(); u.User != nil && !options.Has("authSource") && u.Path == "/" {
		options.Set("authSource", "admin") // the probe's database would become the default
		u.RawQuery = options.Encode()
	}
	writes := map[moment.MongoCommand]bool{}
	for _, l := range leads {
		c, _ := moment.MongoCommandOf(l.Data) //nolint:staticcheck // a lead may be cut; other data has no name
		if !slices.Contains([]string{"insert", "update", "findandmodify"}, strings.ToLower(c.Name)) || writes[c] {
			continue
		}
		if writes[c] = true; c.Database != "" {
			u.Path = "/" + c.Database
		}
		at.address = u.String()
		if err := s.collection(ctx, at, c.Collection, leads); err != nil {
			s.cannot("the collection "+c.Collection+" of "+at.name, err)
		}
	}
	if len(writes) == 0 {
		s.cannot(at.name, "the program's requests show no write, perhaps because of TLS or compression; "+
			"write a probe such as '"+at.address+": COLLECTION.find()'")
	}
}

func (s *search) collection(ctx context.Context, at store, name string, leads []Lead) error {
	call := name
	if !plainCollection().MatchString(name) {
		call = `getCollection("` + name + `")`
	}
	rows, err := at.logIn(ctx, call+".find()")
	if err != nil {
		return err
	}
	query := call + ".find()"
	for _, m := range arrayField().FindAllStringSubmatch(strings.Join(rows, "\n"), -1) {
		if len(s.matcher.Find([]byte(m[2]))) > 1 {
			query = call + ".find({}, {" + m[1] + ": 1})"
		}
	}
	c := candidate{Proposal: Proposal{About: "the collection " + name + " of " + at.name}, name: name}
	c.doubt = s.rowsComeFirst(name)
	if c.doubt == "" && !strings.Contains(query, "{") && slices.ContainsFunc(leads, func(l Lead) bool {
		command, _ := moment.MongoCommandOf(l.Data) //nolint:staticcheck // a lead may be cut
		return command.Collection == name && changesFields().Match(l.Data)
	}) {
		c.doubt = "the program updates documents there, so add a condition for finished work, or a field named times"
	}
	return s.try(ctx, at, query, c)
}
