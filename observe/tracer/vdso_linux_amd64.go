package tracer

// wrappers has the code for each function of the vDSO that tells the time.
var wrappers = map[string]wrapper{
	"__vdso_clock_gettime": func(at, original, seconds int) []byte {
		return code{at: at}.
			add(0x57, 0x56, 0x50).                                     // push rdi; push rsi; push rax
			add(0xe8).to(original).                                    // call original
			add(0x59, 0x5e, 0x5f).                                     // pop rcx; pop rsi; pop rdi
			add(0x85, 0xc0, 0x75, 66).                                 // test eax, eax; jnz end
			add(0x83, 0xff, 31, 0x77, 61).                             // cmp edi, 31; ja end
			add(0xb9, wallClocks&0xff, wallClocks>>8, 0, 0).           // mov ecx, wallClocks
			add(0x0f, 0xa3, 0xf9, 0x73, 11).                           // bt ecx, edi; jnc other
			add(0x48, 0x8b, 0x0d).to(seconds).                         // mov rcx, [seconds]
			add(0x48, 0x01, 0x0e, 0xc3).                               // add [rsi], rcx; ret
			add(0xb9, monotonicClocks&0xff, monotonicClocks>>8, 0, 0). // other: mov ecx, monotonicClocks
			add(0x0f, 0xa3, 0xf9, 0x73, 30).                           // bt ecx, edi; jnc end
			add(0x48, 0x8b, 0x05).to(seconds+8).                       // mov rax, [nanoseconds]
			add(0x48, 0x03, 0x46, 8, 0x31, 0xd2).                      // add rax, [rsi+8]; xor edx, edx
			add(0xb9, 0x00, 0xca, 0x9a, 0x3b, 0x48, 0xf7, 0xf1).       // mov ecx, 1e9; div rcx
			add(0x48, 0x01, 0x06, 0x48, 0x89, 0x56, 8).                // add [rsi], rax; mov [rsi+8], rdx
			add(0x31, 0xc0, 0xc3).bytes                                // xor eax, eax; end: ret
	},
	"__vdso_gettimeofday": func(at, original, seconds int) []byte {
		return code{at: at}.
			add(0x57, 0xe8).to(original).          // push rdi; call original
			add(0x5f, 0x48, 0x85, 0xff, 0x74, 10). // pop rdi; test rdi, rdi; jz end
			add(0x48, 0x8b, 0x0d).to(seconds).     // mov rcx, [seconds]
			add(0x48, 0x01, 0x0f, 0xc3).bytes      // add [rdi], rcx; end: ret
	},
	"__vdso_time": func(at, original, seconds int) []byte {
		return code{at: at}.
			add(0x57, 0x31, 0xff, 0xe8).to(original). // push rdi; xor edi, edi; call original
			add(0x5f, 0x48, 0x03, 0x05).to(seconds).  // pop rdi; add rax, [seconds]
			add(0x48, 0x85, 0xff, 0x74, 3).           // test rdi, rdi; jz end
			add(0x48, 0x89, 0x07, 0xc3).bytes         // mov [rdi], rax; end: ret
	},
}

// code is machine code for a place in the vDSO.
type code struct {
	at    int
	bytes []byte
}

func (c code) add(b ...byte) code { return code{c.at, append(c.bytes, b...)} }

// to ends an instruction with the distance to a place.
func (c code) to(place int) code {
	return code{c.at, native.AppendUint32(c.bytes, uint32(place-c.at-len(c.bytes)-4))}
}
