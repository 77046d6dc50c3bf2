package container

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	known "github.com/mqlab/mqlab/sandbox/project"
)

// Service names a user's service and says how to wrap it.
type Service struct {
	Name, File string   // in a compose file; without File, Compose finds the file
	Image      string   // instead of Name
	Command    []string // replaces the service's command; may be empty
	Products   []string // the brokers that mqlab may provide
	Files      []string // absolute paths on this machine, which the container gets below HostFiles

	// Executable returns the files of known.Folder for an architecture, such as arm64, by their names.
	Executable func(architecture string) (map[string][]byte, error)
}

// Stack is a private copy of a user's service and its dependencies.
type Stack struct {
	engine   *engine
	tool     []string // the command line of Compose
	name     string
	project  project
	stop     Stop
	say      func(string)
	settings []string
	emulated string
	imageID  string // of the tested service
	inside   known.Container
	origins  []string
	built    []string // the services whose images are up to date
	replaced []string // the products whose brokers mqlab has left out
	tested   *broker  // watches the service's container

	copies      map[string]string // the folder for each volume of a sandbox
	files       string            // has the copies of single files
	removeFiles func() error      // nil without such copies
}

// Up builds and starts a service with the user's own Docker Compose. The caller must call Down.
func (p *Provider) Up(ctx context.Context, o *compose.Opener, service Service) (*Stack, error) {
	e, err := p.anyEngine(ctx)
	if err != nil {
		return nil, err
	}
	s := &Stack{engine: e, name: "mqlab-" + strings.ToLower(rand.Text()[:10]), say: o.Say}
	if s.tool, err = findCompose(ctx); err != nil {
		return nil, err
	}
	if err := s.read(ctx, service); err != nil {
		return nil, err
	}
	architecture, err := p.Architecture(ctx)
	if err != nil {
		return nil, err
	}
	executable, err := service.Executable(architecture)
	if err != nil {
		return nil, err
	}
	if err = s.prepare(ctx, o, service, architecture); err == nil {
		err = e.reaper.connect(ctx, o, e)
	}
	if err != nil {
		return nil, errors.Join(err, s.removeCopiedFiles())
	}
	o.Say("starting " + s.project.tested + " and its dependencies")
	if err = s.copyProgram(ctx, executable, service.Files, e.labels(o, "service")); err == nil {
		err = s.fillCopies(ctx, e.labels(o, "service"))
	}
	if err == nil {
		err = s.apply(ctx, append([]string{"up", "--detach", s.project.tested}, s.holders()...)...)
	}
	if err != nil {
		return nil, errors.Join(cmp.Or(ctx.Err(), s.Explain(err)), s.Down())
	}
	s.tested = &broker{engine: e, id: s.name, died: make(chan struct{})}
	s.tested.watch()
	return s, nil
}

func findCompose(ctx context.Context) ([]string, error) {
	if exec.CommandContext(ctx, "docker", "compose", "version").Run() == nil {
		return []string{"docker", "compose"}, nil
	}
	if _, err := exec.LookPath("docker-compose"); err != nil {
		return nil, errors.New("neither `docker compose` nor docker-compose is installed")
	}
	return []string{"docker-compose"}, nil
}

// read lets Compose resolve the user's files. The service may have neither a name nor an image.
func (s *Stack) read(ctx context.Context, service Service) error {
	s.project = project{object{}, cmp.Or(service.Name, "service")}
	if service.Image != "" {
		s.project.service()["image"] = literal(service.Image)
		return nil
	}
	var file []string
	if service.File != "" {
		file = []string{"--file", service.File}
	}
	// With all profiles, a missing env_file of an inactive profile is an error. Compose then resolves
	// the active profiles, or else the service's own profile.
	attempts := [][]string{{"--profile", "*", "config"}, {"config"}}
	if service.Name != "" {
		attempts = append(attempts, []string{"config", service.Name})
	}
	var first error
	for i, args := range attempts {
		err := s.resolve(ctx, slices.Concat(file, args))
		if err == nil && service.Name == "" {
			return nil
		} else if err == nil && (i == 0 || s.project.services()[service.Name] != nil) {
			return s.project.check()
		}
		first = cmp.Or(first, err)
	}
	return fmt.Errorf("read the compose file: %w", first)
}

// resolve takes the project that Compose prints. Version 1 may print only its usage, and still succeed.
func (s *Stack) resolve(ctx context.Context, args []string) error {
	resolved, err := s.run(ctx, nil, args...)
	if err != nil {
		return err
	}
	var file object
	if err := yaml.Unmarshal(resolved, &file); err != nil {
		return err
	}
	if file == nil {
		return fmt.Errorf("%s has printed no project", strings.Join(s.tool, " "))
	}
	s.project.file = file
	return nil
}

// prepare rewrites the project for the test.
func (s *Stack) prepare(ctx context.Context, o *compose.Opener, service Service, architecture string) error {
	p, labels := s.project, s.engine.labels(o, "service")
	s.origins = p.origins()
	s.replaced = slices.DeleteFunc(slices.Clone(service.Products), func(product string) bool { return !p.dropBroker(product) })
	if err := p.revealBinds(); err != nil {
		return err
	}
	p.isolate(labels, imagePrefix(service.File))
	if err := s.enclose(ctx); err != nil {
		return err
	}
	declared := func(name string) ([]string, error) {
		image, err := s.image(ctx, o, name)
		if err != nil {
			return nil, err
		}
		return slices.Collect(maps.Keys(image.Config.Volumes)), nil
	}
	if err := p.protect(labels, declared, o.Say); err != nil {
		return err
	}
	image, err := s.image(ctx, o, p.tested)
	if err != nil {
		return err
	}
	if s.stop, err = p.takeStop(image.Config.StopSignal); err != nil {
		return err
	}
	s.imageID, s.settings = image.ID, append(p.settings(), image.Config.Env...)
	p.wrap(service.Command, image.Config.Entrypoint, image.Config.Cmd)
	p.service()["container_name"] = s.name
	s.emulated = p.emulation(p.tested, architecture, image.Architecture)
	images := map[string]client.ImageInspectResult{}
	for _, name := range p.dependencies() { // while the project is still whole
		if images[name], err = s.image(ctx, o, name); err != nil {
			return err
		}
	}
	neighbours := p.neighbours(service.Products)
	if owner := p.leaveHost(o.Say); owner != nil {
		p.addWaiter(owner, image.ID, known.Holder(privateHost), labels)
	}
	for _, name := range neighbours {
		neighbour := p.describe(name)
		neighbour.Emulated = p.emulation(name, architecture, images[name].Architecture)
		neighbour.Local = p.networkOwner(name) == p.networkOwner(p.tested)
		s.inside.Neighbours = append(s.inside.Neighbours, neighbour)
		p.addHolder(name, images[name].ID, labels)
	}
	s.inside.Added, s.inside.Dropped = p.equip(s.name, labels)
	return nil
}

// imagePrefix tells the images of different projects apart.
func imagePrefix(file string) string {
	folder, _ := os.Getwd() // without it, Compose has failed before
	return fmt.Sprintf("mqlab-%.4x", sha256.Sum256([]byte(folder+file)))
}

// image builds or pulls the image of a service, and inspects the image.
func (s *Stack) image(ctx context.Context, o *compose.Opener, name string) (image client.ImageInspectResult, err error) {
	ref, _ := child(s.project.services(), name)["image"].(string)
	if builder := s.project.builder(ref); builder != "" && !slices.Contains(s.built, builder) {
		o.Say("building " + builder)
		s.built, err = append(s.built, builder), s.apply(ctx, "build", builder)
	} else if _, missing := s.engine.inspectImage(ctx, ref); missing != nil {
		o.Say("pulling the image " + ref)
		err = s.apply(ctx, "pull", name)
	}
	if err != nil {
		return image, err
	}
	if image, err = s.engine.inspectImage(ctx, ref); err != nil {
		return image, fmt.Errorf("inspect the image %s: %w", ref, err)
	}
	return image, nil
}

// apply runs Compose on the rewritten project. The project may hold passwords, so it is never saved.
func (s *Stack) apply(ctx context.Context, args ...string) error {
	file, err := json.Marshal(s.project.file)
	if err != nil {
		return fmt.Errorf("write the compose file: %w", err)
	}
	_, err = s.run(ctx, file, append([]string{"--project-name", s.name, "--file", "-"}, args...)...)
	return err
}

func (s *Stack) run(ctx context.Context, input []byte, args ...string) ([]byte, error) {
	var said bytes.Buffer
	c := exec.CommandContext(ctx, s.tool[0], slices.Concat(s.tool[1:], args)...)
	if s.engine != nil { // Compose reads its files without one
		c.Env = append(os.Environ(), envEngine+"="+s.engine.cli.DaemonHost())
	}
	c.Stdin, c.Stderr, c.WaitDelay = bytes.NewReader(input), &said, time.Second
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", strings.Join(s.tool, " "), err, brokers.LastWords(append(out, said.Bytes()...)))
	}
	return out, nil
}

// Inside returns what the mqlab in the tested container must know.
func (s *Stack) Inside() known.Container { return s.inside }

// Origins returns the folders and files of this machine from which the tested container has its files.
func (s *Stack) Origins() []string { return s.origins }

// Suits reports whether the stack lacks no broker other than a product's.
func (s *Stack) Suits(product string) bool {
	return !slices.ContainsFunc(s.replaced, func(other string) bool { return other != product })
}

// Explain adds the containers that have failed to an error, with their last lines.
func (s *Stack) Explain(err error) error {
	var all client.ContainerListResult
	_ = s.engine.call(context.Background(), func(ctx context.Context) (err error) { // the error stands without an explanation
		ended := client.Filters{}.Add("label", "com.docker.compose.project="+s.name).Add("status", "exited", "restarting")
		all, err = s.engine.cli.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ended})
		return err
	})
	for _, c := range all.Items {
		if !strings.HasPrefix(c.Status, "Exited (0)") {
			err = fmt.Errorf("the service %s has failed: %s; its last lines: %s\n%w",
				c.Labels["com.docker.compose.service"], c.Status, brokers.LastWords(s.engine.log(c.ID)), err)
		}
	}
	return err
}

// Died is closed when the service's container has ended.
func (s *Stack) Died() <-chan struct{} { return s.tested.Died() }

// Log returns the tail of the container's output.
func (s *Stack) Log() []byte { return s.tested.Log() }

// Down removes the stack's containers, networks and volumes.
func (s *Stack) Down() error {
	if s.tested != nil {
		s.tested.unwatch()
	}
	return s.engine.call(context.Background(), func(ctx context.Context) error {
		err := s.apply(ctx, "down", "--volumes", "--timeout", "2")
		for volume := range s.copies {
			err = errors.Join(err, s.engine.removeVolume(ctx, volume))
		}
		return errors.Join(err, s.engine.removeVolume(ctx, s.name), s.removeCopiedFiles())
	})
}

// CheckCompose returns an error if Docker Compose is not installed.
func CheckCompose(ctx context.Context) error {
	_, err := findCompose(ctx)
	return err
}
