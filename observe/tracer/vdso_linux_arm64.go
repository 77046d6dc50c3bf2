package tracer

// wrappers has the code for each function of the vDSO that tells the time.
var wrappers = map[string]wrapper{
	"__kernel_clock_gettime": func(at, original, seconds int) []byte {
		return calling(at, original).
			add(0x350002e0).               // cbnz w0, end
			add(0x71007c5f, 0x540002a8).   // cmp w2, #31; b.hi end
			add(0x52800003|wallClocks<<5). // mov w3, #wallClocks
			add(0x1ac22463, 0x360000c3).   // lsr w3, w3, w2; tbz w3, #0, other
			load(seconds).
			add(0xf9400023, 0x8b040063).        // ldr x3, [x1]; add x3, x3, x4
			add(0xf9000023, 0xd65f03c0).        // str x3, [x1]; ret
			add(0x52800003|monotonicClocks<<5). // other: mov w3, #monotonicClocks
			add(0x1ac22463, 0x36000143).        // lsr w3, w3, w2; tbz w3, #0, end
			load(seconds+8).
			add(0xa9401423, 0x8b050084). // ldp x3, x5, [x1]; add x4, x4, x5
			add(0x52994006, 0x72a77346). // mov w6, #1e9
			add(0x9ac60887, 0x9b0690e5). // udiv x7, x4, x6; msub x5, x7, x6, x4
			add(0x8b070063, 0xa9001423). // add x3, x3, x7; stp x3, x5, [x1]
			add(0xd65f03c0).bytes        // end: ret
	},
	"__kernel_gettimeofday": func(at, original, seconds int) []byte {
		return calling(at, original).
			add(0xb40000a2). // cbz x2, end
			load(seconds).
			add(0xf9400043, 0x8b040063).      // ldr x3, [x2]; add x3, x3, x4
			add(0xf9000043, 0xd65f03c0).bytes // str x3, [x2]; end: ret
	},
}

// code is machine code for a place in the vDSO.
type code struct {
	at    int
	bytes []byte
}

// calling begins a wrapper. It calls the original, and leaves the two arguments in x2 and x1.
func calling(at, original int) code {
	c := code{at: at}.add(0xd503245f, 0xa9be7bfd, 0xa90107e0) // bti c; stp x29, x30, [sp, #-32]!; stp x0, x1, [sp, #16]
	c = c.add(0x94000000 | c.distance(original)&(1<<26-1))    // bl original
	return c.add(0xa94107e2, 0xa8c27bfd)                      // ldp x2, x1, [sp, #16]; ldp x29, x30, [sp], #32
}

func (c code) add(instructions ...uint32) code {
	for _, i := range instructions {
		c.bytes = native.AppendUint32(c.bytes, i)
	}
	return c
}

// load adds ldr x4, [place].
func (c code) load(place int) code { return c.add(0x58000004 | c.distance(place)&(1<<19-1)<<5) }

// distance counts the instructions from the next instruction to a place.
func (c code) distance(place int) uint32 { return uint32((place - c.at - len(c.bytes)) / 4) }
