// Node preloads this file. Before each write to a socket or a file, it tells mqlab which lines have caused the
// write; see node.go. A library often writes long after the user's call, so the lines travel with promises and timers.
'use strict';
const asyncHooks = require('async_hooks');
const fs = require('fs');
const modules = require('module');
const { Socket } = require('net');
const { resolve } = require('path');
const { Duplex } = require('stream');
const { fileURLToPath } = require('url');

const { existsSync, writeSync } = fs;
const tracer = fs.openSync('/dev/null', 'w');
const named = []; // mqlab fills in the values of --code
const mostLines = 32;
let captures = 0;
process.setSourceMapsEnabled?.(true);

const pathOf = (name) => (name.startsWith('file:') ? fileURLToPath(name) : name);

function isLibrary(file) {
  const at = file.lastIndexOf('/node_modules/');
  return at >= 0 && !named.some((code) => file.lastIndexOf(`${code}/`) + code.length > at + '/node_modules/'.length);
}

// Returns "LINE FILE" for a place in the user's code, after source maps.
function original(name, line, column) {
  const map = modules.findSourceMap(name);
  if (!map) return `${line} ${pathOf(name)}`;
  const entry = map.findEntry(line - 1, column - 1);
  if (entry.generatedLine !== line - 1) return undefined;
  const file = pathOf(entry.originalSource);
  // In a bundle, the source map of a library can lead out of node_modules, to a file that does not exist.
  const bundled = map.payload.sources.some(isLibrary) && !existsSync(file);
  return bundled || isLibrary(file) ? undefined : `${entry.originalLine + 1} ${file}`;
}

const places = new Map();

function placeOf(site) {
  const name = site.getFileName() ?? '';
  if (!/^(\/|file:)/.test(name) || name === __filename || name.startsWith('/usr/share/nodejs/') || isLibrary(name)) return undefined;
  const position = [name, site.getLineNumber(), site.getColumnNumber()];
  const key = position.join();
  if (!places.has(key)) places.set(key, original(...position));
  return places.get(key);
}

// A coroutine that is made of a generator, as TypeScript compiles async functions for old targets, has no callers on the
// stack once it has been resumed. They are in the cause of the promise that has resumed it.
function callersOfCoroutine(sites) {
  const resumes = (site) => !site.getFileName() && ['next', 'throw'].includes(site.getFunctionName());
  return (sites.some(resumes) && causes.get(asyncHooks.executionAsyncResource())?.lines) || [];
}

// Returns the user's lines on the stack. They are not direct if they only await the running function.
function capture() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Object.assign(Error, { prepareStackTrace: (_, sites) => sites, stackTraceLimit: 64 });
    const all = new Error().stack;
    const sites = all.filter(placeOf);
    if (!sites.length) return undefined;
    const lines = [...new Set([...sites.map(placeOf), ...callersOfCoroutine(all)])].slice(0, mostLines);
    const libraries = new Set(all.flatMap((site) => site.getFileName()?.match(/^.*\/node_modules\/[^/]+\//) ?? []));
    return { lines, libraries, direct: !sites[0].isAsync(), number: ++captures };
  } catch {
    return undefined; // an exception in an async hook would end the program
  } finally {
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}

const causes = new WeakMap(); // of async resources, of buffers, and of the next write to each socket

function causeOf(buffer) {
  const here = capture();
  return here?.direct ? here : (causes.get(buffer) ?? causes.get(asyncHooks.executionAsyncResource()) ?? here);
}

// A socket outlives the line that has opened it, so only these resources pass a cause on.
const fleeting = new Set(['PROMISE', 'TickObject', 'Microtask', 'Immediate', 'Timeout', 'TCPCONNECTWRAP', 'GETADDRINFOREQWRAP']);
asyncHooks.createHook({
  init(_id, type, _trigger, resource) {
    if (!fleeting.has(type)) return;
    const here = capture();
    causes.set(resource, here?.direct ? here : causes.get(asyncHooks.executionAsyncResource()));
  },
}).enable();

function announce(target, cause) {
  const libraries = [...(cause?.libraries ?? [])].map((folder) => `0 ${folder}`); // frames without a line
  writeSync(tracer, [`mqlab ${cause?.number ?? captures} ${target}`, ...(cause?.lines ?? []), ...libraries].join('\n'));
}

function wrap(owner, name, around) {
  owner[name] &&= new Proxy(owner[name], { apply: (inner, self, args) => around(() => inner.apply(self, args), self, args) });
}

wrap(Duplex.prototype, 'write', (proceed, stream, [data]) => {
  if (stream instanceof Socket) causes.set(stream, causes.get(stream) ?? causeOf(data));
  else if (Buffer.isBuffer(data)) causes.set(data, causeOf(data));
  return proceed();
});

wrap(Socket.prototype, '_writeGeneric', (proceed, socket) => {
  if (!socket.connecting && socket._handle) {
    announce(socket._handle.fd, causes.get(socket) ?? causeOf());
    causes.delete(socket);
  }
  return proceed();
});

// Announces a call that changes a file, and returns the function that takes the announcement back.
function changing(file) {
  const target = typeof file === 'string' ? resolve(file) : file;
  announce(target, capture());
  return () => announce(target);
}

const fileArguments = { appendFile: 0, writeFile: 0, write: 0, truncate: 0, unlink: 0, mkdir: 0, rename: 1, link: 1, copyFile: 1 };
for (const [name, position] of Object.entries(fileArguments)) {
  wrap(fs.promises, name, (proceed, _, args) => {
    const done = changing(args[position]);
    return proceed().finally(done);
  });
  wrap(fs, `${name}Sync`, (proceed, _, args) => {
    const done = changing(args[position]);
    try {
      return proceed();
    } finally {
      done();
    }
  });
}
modules.syncBuiltinESMExports();
