package operation

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/wiremessage"

	"github.com/mqlab/mqlab/internal/lazy"
)

// mongo follows MongoDB's wire protocol.
type mongo struct {
	user          string
	queue[string] // the names of the commands
}

const mongoHeader = 16 // bytes; the last four are the opcode

func opcode(message []byte) wiremessage.OpCode {
	return wiremessage.OpCode(binary.LittleEndian.Uint32(message[mongoHeader-4:]))
}

// opQuery is the former kind of request, which clients still use for their first hello.
const opQuery = 2004

func greetsMongo(data []byte) bool {
	return len(data) >= mongoHeader && mongoSize(data) <= largestMessage && (opcode(data) == wiremessage.OpMsg || opcode(data) == opQuery)
}

func mongoSize(header []byte) int { return int(binary.LittleEndian.Uint32(header)) }

func (m *mongo) next(data []byte) (size int, ops []Operation, err error) {
	message, err := framed(data, mongoHeader, mongoSize)
	if m.logIn(message); err != nil || opcode(message) == opQuery {
		return len(message), nil, err
	}
	body := mongoBody(message)
	command, items := mongoSections(body)
	if command.Validate() != nil {
		return 0, nil, errGarbled
	}
	first, err := command.IndexErr(0)
	if err != nil {
		return 0, nil, err
	}
	collection, _ := first.Value().StringValueOK()
	database, _ := command.Lookup("$db").StringValueOK()
	args := append([]string{collection}, filters(command, items)...)
	if flags, _, _ := wiremessage.ReadMsgFlags(body); flags&wiremessage.MoreToCome == 0 {
		m.push(first.Key())
	}
	op := Operation{Protocol: MongoDB, Database: database, Text: first.Key(), Args: args}
	if _, op.InTransaction = command.Lookup("autocommit").BooleanOK(); op.InTransaction {
		op.Transaction = fmt.Sprintf("%x %x", command.Lookup("lsid").Data, command.Lookup("txnNumber").Data)
	}
	return len(message), []Operation{op}, nil
}

// scramUser matches the first message of SCRAM.
var scramUser = lazy.Regexp(`n,,n=([^,]+),r=`)

// logIn reads a saslStart, which may be part of a hello.
func (m *mongo) logIn(message []byte) {
	if found := scramUser().FindSubmatch(message); found != nil && bytes.Contains(message, []byte("saslStart")) {
		m.user = string(found[1])
	}
}

func (m *mongo) answer(data []byte, r *round) (size int, err error) {
	message, err := framed(data, mongoHeader, mongoSize)
	if err != nil || opcode(message) == wiremessage.OpReply { // to an opQuery
		return len(message), err
	}
	body := mongoBody(message)
	if opcode(message) == wiremessage.OpCompressed {
		r.reveal(body)
	}
	command, err := m.pop()
	r.answers++
	result, _ := mongoSections(body)
	if changedNoDocument(command, result) {
		r.empty++
	} else if countsDocuments(result) {
		r.filled = true
	}
	r.fail(mongoError(result))
	return len(message), err
}

// mongoError returns the error of a command that has written nothing, or "".
func mongoError(result bsoncore.Document) string {
	if result.Validate() != nil {
		return ""
	}
	if written, _ := result.Lookup("n").AsInt64OK(); written > 0 {
		return ""
	}
	ofCommand, _ := result.Lookup("errmsg").StringValueOK()
	ofWrite, _ := result.Lookup("writeErrors", "0", "errmsg").StringValueOK()
	return cmp.Or(ofCommand, ofWrite)
}

// countsDocuments reports whether a result has the count of a write, unlike that of a query.
func countsDocuments(result bsoncore.Document) bool {
	return result.Validate() == nil && (result.Lookup("n").Type != 0 || result.Lookup("lastErrorObject").Type != 0)
}

func changedNoDocument(command string, result bsoncore.Document) bool {
	has := func(key string) bool { return result.Lookup(key).Type != 0 }
	zero := func(path ...string) bool {
		n, found := result.Lookup(path...).AsInt64OK()
		return found && n == 0
	}
	switch {
	case result.Validate() != nil, has("writeErrors"), has("upserted"):
		return false
	case command == "update":
		return zero("nModified")
	case command == "delete":
		return zero("n")
	}
	return zero("lastErrorObject", "n") // of findAndModify
}

// mongoBody returns the plain body of an OP_MSG, which may be compressed, or nil.
func mongoBody(message []byte) []byte {
	const prefix = 9 // bytes: the original opcode, the original size and the compressor
	body := message[mongoHeader:]
	if opcode(message) == wiremessage.OpMsg {
		return body
	}
	if opcode(message) != wiremessage.OpCompressed || len(body) < prefix {
		return nil
	}
	switch packed := body[prefix:]; wiremessage.CompressorID(body[prefix-1]) {
	case wiremessage.CompressorNoOp:
		return packed
	case wiremessage.CompressorSnappy:
		if size, err := snappy.DecodedLen(packed); err == nil && size <= largestMessage {
			plain, _ := snappy.Decode(nil, packed) // nil after an error
			return plain
		}
	case wiremessage.CompressorZLib:
		if r, err := zlib.NewReader(bytes.NewReader(packed)); err == nil {
			return beginning(r)
		}
	case wiremessage.CompressorZstd:
		if r, err := zstd.NewReader(bytes.NewReader(packed), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(8*largestMessage)); err == nil {
			defer r.Close()
			return beginning(r)
		}
	}
	return nil
}

// mongoSections returns the command of an OP_MSG, and the documents that travel beside it.
func mongoSections(body []byte) (command bsoncore.Document, items []bsoncore.Document) {
	const checksum = 4 // bytes, optional
	_, body, ok := wiremessage.ReadMsgFlags(body)
	for ok && len(body) > checksum {
		if wiremessage.SectionType(body[0]) == wiremessage.SingleDocument {
			command, body, ok = wiremessage.ReadMsgSectionSingleDocument(body[1:])
			continue
		}
		var more []bsoncore.Document
		_, more, body, ok = wiremessage.ReadMsgSectionDocumentSequence(body[1:])
		items = append(items, more...)
	}
	return command, items
}

// filters returns the filters of a write in Extended JSON.
func filters(command bsoncore.Document, items []bsoncore.Document) (all []string) {
	type filtered struct{ Q, Query, Filter bson.D }
	var lists struct{ Deletes, Updates, Ops []filtered }
	_ = bson.Unmarshal(command, &lists) // another command may use these names for other things
	found := append(append(lists.Deletes, lists.Updates...), lists.Ops...)
	for _, item := range append(items, command) {
		if f := new(filtered); bson.Unmarshal(item, f) == nil {
			found = append(found, *f)
		}
	}
	for _, f := range found {
		filter := append(append(f.Q, f.Query...), f.Filter...)
		if text, err := bson.MarshalExtJSON(filter, false, false); err == nil && filter != nil {
			all = append(all, string(text))
		}
	}
	return all
}
