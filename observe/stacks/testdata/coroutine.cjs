// Async functions as older compilers make them: generators, and a helper that resumes them.
const fs = require('fs');
const file = process.argv[3];

function run(generator) {
  return new Promise((resolve) => {
    const resume = () => {
      const { done, value } = generator.next();
      if (done) resolve();
      else Promise.resolve(value).then(resume);
    };
    resume();
  });
}

function* append(text) {
  yield;
  fs.appendFileSync(file, text);
}

function* handle() {
  yield run(append('@first'));
  yield run(append('@second'));
}

run(handle());
