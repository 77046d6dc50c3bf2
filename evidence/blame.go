package evidence

// Blame says which steps of the program explain a finding. A step is a position in the path of a message without a
// fault, which a history has as Profile.One.
type Blame struct {
	Suspects []BlamedStep `json:"suspects,omitempty" jsonschema:"the steps whose code must change, the most likely first"`
	Before   *BlamedStep  `json:"before,omitempty" jsonschema:"the step before the gap"`
	Gap      Gap          `json:"gap,omitempty" jsonschema:"what has come between two steps: fault, error, failure, rival, redelivery or late message"`
	After    *BlamedStep  `json:"after,omitempty" jsonschema:"the step after the gap"`
	Others   []BlamedStep `json:"others,omitempty" jsonschema:"further steps that explain the finding"`
	Table    string       `json:"table,omitempty" jsonschema:"the table that a rival can change"`
	Late     int          `json:"late,omitempty" jsonschema:"the message of a life cycle that has come late, from 1"`

	Family     string `json:"family,omitempty" jsonschema:"the same for the causes that one mistake can have"`
	Stretch    int    `json:"stretch,omitempty" jsonschema:"numbers the parts of the path in which a crash does harm; a harmless crash lies between two of them"`
	OffPath    bool   `json:"offPath,omitempty" jsonschema:"the cause is a setting, or code that only a fault makes run"`
	Repeated   bool   `json:"repeated,omitempty" jsonschema:"a single write is known to have happened too often"`
	Disordered bool   `json:"disordered,omitempty" jsonschema:"the order of a life cycle's messages has done the damage"`
	Sides      Sides  `json:"sides,omitempty" jsonschema:"set if no fault lies between the compared runs: references or batch"`

	Subject *Subject `json:"subject,omitempty" jsonschema:"the message whose steps show the defect"`
	Race    *Race    `json:"race,omitempty"`
}

// FamilyRacedCall is the family of a call or a mail that two instances have both made. A lock cures that, but not the
// repetition after a crash.
const FamilyRacedCall = "raced-call"

// BlamedStep is a step of the path with its part in a finding.
type BlamedStep struct {
	At        int  `json:"at" jsonschema:"the position in profile.one of the history"`
	Role      Role `json:"role"`
	Statement bool `json:"statement,omitempty" jsonschema:"only this statement is meant, and not its whole transaction"`
}

// Role says what has become of a step.
type Role string

// The roles of a step. Reports print them as they are.
const (
	RoleDone       Role = "done"
	RoleCommitted  Role = "committed"
	RoleSent       Role = "sent"
	RoleNext       Role = "next"
	RoleNotReached Role = "not reached"
	RoleFailed     Role = "failed"
	RoleDoneAnyway Role = "done anyway"
	RoleMissing    Role = "missing"
	RoleRanAgain   Role = "ran again"
	RoleRead       Role = "read"
	RoleWrote      Role = "wrote"
	RoleRemoved    Role = "removed"
	RoleUndid      Role = "undid it"
	RoleNotStored  Role = "did not store it"
)

// Gap is something that comes between two steps.
type Gap string

// The gaps.
const (
	GapFault       Gap = "fault"
	GapError       Gap = "error"   // the step before it has taken effect all the same
	GapFailure     Gap = "failure" // the step after it has failed
	GapRival       Gap = "rival"   // another handler
	GapRedelivery  Gap = "redelivery"
	GapLateMessage Gap = "late message"
)

// Sides names two runs that differ without any fault.
type Sides string

// The sides.
const (
	SidesReferences Sides = "references" // two runs of one message at a time
	SidesBatch      Sides = "batch"      // the messages one by one, and together
)

// Subject is the message whose steps show a defect.
type Subject struct {
	Number     string `json:"number"`
	Without    []int  `json:"without,omitempty" jsonschema:"the instances whose steps after the fault do not count, because mqlab has only started them to go on with the test"`
	ComesLater bool   `json:"comesLater,omitempty" jsonschema:"it was delivered once more when its fault was over"`
	Stalled    *int   `json:"stalled,omitempty" jsonschema:"the position of its step that was held while a later one overtook it"`
}

// Race holds two handlers that have worked at once, the earlier one first.
type Race struct {
	InBatch bool      `json:"inBatch,omitempty" jsonschema:"the positions refer to profile.many, and not to the moments of the fault"`
	Rivals  []Attempt `json:"rivals"`
}

// Attempt is the work of one handler in a race.
type Attempt struct {
	Number  string `json:"number,omitempty" jsonschema:"of its message"`
	Moments []int  `json:"moments" jsonschema:"the positions of its moments"`
}
