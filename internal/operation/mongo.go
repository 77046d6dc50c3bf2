package operation

import (
	"encoding/binary"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/wiremessage"
)

// mongo follows MongoDB's wire protocol. It does not unpack compressed messages.
type mongo struct{}

const mongoHeader = 16 // bytes; the last four are the opcode

func opcode(message []byte) wiremessage.OpCode {
	return wiremessage.OpCode(binary.LittleEndian.Uint32(message[mongoHeader-4:]))
}

// opQuery is the former kind of request, which clients still use for their first hello.
const opQuery = 2004

func greetsMongo(data []byte) bool {
	return len(data) >= mongoHeader && (opcode(data) == wiremessage.OpMsg || opcode(data) == opQuery)
}

func (mongo) next(data []byte) (size int, ops []Operation, err error) {
	message, err := framed(data, mongoHeader, func(h []byte) int { return int(binary.LittleEndian.Uint32(h)) })
	if err != nil || opcode(message) == opQuery {
		return len(message), nil, err
	}
	command, items := mongoSections(message[mongoHeader:])
	if opcode(message) != wiremessage.OpMsg || command.Validate() != nil {
		return 0, nil, errGarbled
	}
	first, err := command.IndexErr(0)
	if err != nil {
		return 0, nil, err
	}
	collection, _ := first.Value().StringValueOK()
	database, _ := command.Lookup("$db").StringValueOK()
	args := append([]string{collection}, filters(command, items)...)
	return len(message), []Operation{{Protocol: MongoDB, Database: database, Text: first.Key(), Args: args}}, nil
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
