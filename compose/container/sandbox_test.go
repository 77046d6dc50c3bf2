package container

import "testing"

func TestSeal(t *testing.T) {
	sealed := func(service object) (project, error) {
		p := project{object{"services": object{"worker": service}, "networks": object{"shared": object{"external": true}}}, "worker"}
		p.isolate(nil, "")
		return p, p.seal()
	}
	p, err := sealed(object{"network_mode": "bridge", "logging": object{"driver": "gelf"}})
	if err != nil || p.service()["network_mode"] != nil || p.service()["logging"] != nil {
		t.Errorf("got %v and %v", p.service(), err)
	}
	for _, name := range []string{"default", "shared"} {
		if network := child(child(p.file, "networks"), name); network["internal"] != true {
			t.Errorf("the network %s is %v", name, network)
		}
	}
	for _, service := range []object{{"pid": "host"}, {"devices": []any{"/dev/zero"}}, {"volumes": []any{"/dev/zero:/disk:ro"}}} {
		if _, err := sealed(service); err == nil {
			t.Errorf("%v is accepted", service)
		}
	}
}
