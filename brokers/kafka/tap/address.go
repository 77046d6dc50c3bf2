package tap

import (
	"errors"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// redirect replaces the brokers' addresses in a response with the proxy's addresses.
func (t *tap) redirect(a kmsg.Response) (err error) {
	replace := func(host *string, port *int32) {
		if *host == "" { // a failed lookup, or a field of another version
			return
		}
		way, failed := t.way(net.JoinHostPort(*host, strconv.Itoa(int(*port))))
		*host, *port, err = "127.0.0.1", int32(way), errors.Join(err, failed)
	}
	switch a := a.(type) {
	case *kmsg.MetadataResponse:
		for i := range a.Brokers {
			replace(&a.Brokers[i].Host, &a.Brokers[i].Port)
		}
	case *kmsg.DescribeClusterResponse:
		for i := range a.Brokers {
			replace(&a.Brokers[i].Host, &a.Brokers[i].Port)
		}
	case *kmsg.FetchResponse: // names the new leader of a partition
		for i := range a.Brokers {
			replace(&a.Brokers[i].Host, &a.Brokers[i].Port)
		}
	case *kmsg.ProduceResponse:
		for i := range a.Brokers {
			replace(&a.Brokers[i].Host, &a.Brokers[i].Port)
		}
	case *kmsg.FindCoordinatorResponse:
		replace(&a.Host, &a.Port)
		for i := range a.Coordinators {
			replace(&a.Coordinators[i].Host, &a.Coordinators[i].Port)
		}
	}
	return err
}
