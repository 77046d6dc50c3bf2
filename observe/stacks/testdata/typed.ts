// typed.cjs is the result of: esbuild typed.ts --format=cjs --minify --sourcemap --sources-content=false --outfile=typed.cjs
const port: number = Number(process.argv[2]);

const conn = require('net').connect(port, '127.0.0.1', (): void => {
  conn.write('@mapped', () => process.exit());
});
