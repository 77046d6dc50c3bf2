package registry

import (
	"encoding/base64"
	"strings"

	"github.com/bufbuild/protocompile/options"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
)

// serialized returns a Protobuf schema as its descriptor in Base64, and any other text as it is. That includes a schema
// that was registered as a descriptor. The client resolves the imports, so the names of types stay as they are written.
func serialized(schema string) string {
	const name = "default" // as in Confluent's registry
	problems := reporter.NewHandler(nil)
	tree, err := parser.Parse(name, strings.NewReader(schema), problems)
	if err != nil {
		return schema
	}
	file, err := parser.ResultFromAST(tree, true, problems)
	if err != nil {
		return schema
	}
	if _, err := options.InterpretUnlinkedOptions(file); err != nil {
		return schema
	}
	descriptor, err := proto.Marshal(file.FileDescriptorProto())
	if err != nil {
		return schema
	}
	return base64.StdEncoding.EncodeToString(descriptor)
}
