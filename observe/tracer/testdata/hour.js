const hour = 3600_000
const waits = {
  timeout: () => new Promise(resolve => setTimeout(resolve, hour)),
  atomics: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, hour),
}

async function main() {
  for (const [name, wait] of Object.entries(waits)) {
    const monotonic = performance.now(), wall = Date.now()
    console.log('waiting')
    await wait()
    console.log(`${name} ${Math.floor((performance.now() - monotonic) / 1000)} ${Math.floor((Date.now() - wall) / 1000)}`)
  }
}
main()
