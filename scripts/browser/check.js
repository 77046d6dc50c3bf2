// Usage: check.js DIR. Checks every page in DIR, which scripts/pages.sh has filled.
const assert = require("node:assert/strict");
const fs = require("node:fs");
const { narrow, open, wide, withBrowser } = require("./browser");

process.chdir(process.argv[2]);

// inspect returns the defects of a page with all its details open.
async function inspect(tab, file) {
  const defects = [];
  tab.removeAllListeners();
  tab.on("pageerror", (error) => defects.push(`script error: ${error.message}`));
  tab.on("console", (line) => line.type() === "error" && defects.push(`console: ${line.text()}`));
  tab.on("request", (request) => request.isNavigationRequest() || defects.push(`request: ${request.url()}`));
  await open(tab, file);
  for (const [size, colorScheme] of [[wide, "light"], [narrow, "dark"]]) {
    await tab.setViewportSize(size);
    await tab.emulateMedia({ colorScheme });
    const found = await tab.evaluate(async () => {
      const all = (selector) => [...document.querySelectorAll(selector)];
      all("details").forEach((details) => (details.open = true));
      const { violations } = await window.axe.run({ resultTypes: ["violations"], preload: false });
      return [
        ...violations.map((v) => `${v.id}: ${v.nodes[0].html}`),
        ...all("html").filter((html) => html.scrollWidth > html.clientWidth).map(() => "wider than the page"),
        ...all("a[href^='#']").filter((a) => !document.querySelector(a.hash)).map((a) => `dead link ${a.hash}`),
      ];
    });
    const links = await tab.$$eval("a[href^='.']", (anchors) => anchors.map((a) => a.href));
    found.push(...links.filter((link) => !fs.existsSync(new URL(link))).map((link) => `dead link ${link}`));
    defects.push(...found.map((defect) => `${size.width} px, ${colorScheme}: ${defect}`));
  }
  return defects.map((defect) => `${file}: ${defect}`);
}

async function stepByKeyboard(browser) {
  const tab = await browser.newPage({ viewport: wide });
  const rows = () => tab.locator("#timeline li:visible").count();
  await open(tab, "run.html");
  const all = await rows();
  for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "ArrowLeft"]) await tab.keyboard.press(key);
  assert.equal(await rows(), 2);
  assert.equal(await tab.isVisible("h1"), false, "the headline gives the result away");
  await tab.press("#fault", "Enter");
  assert.match(await tab.textContent("#caption"), /DIES.*its row is committed, its ack is not sent/);
  await tab.emulateMedia({ media: "print" });
  assert.equal(await rows(), all);
  await tab.emulateMedia({ media: "screen" });
  await tab.keyboard.press("Escape");
  assert.equal(await rows(), all);
}

async function predict(browser) {
  const tab = await browser.newPage({ viewport: wide });
  const outcomes = () => tab.locator(".overview a small:visible, .overview th small:visible").count();
  await open(tab, "table.html");
  assert.equal(await outcomes(), 0);
  await tab.check("#reveal");
  assert.notEqual(await outcomes(), 0);
  await tab.click(".overview .bad");
  await tab.waitForSelector("#fault");
  assert.doesNotMatch((await tab.title()) + (await tab.innerText("main")), /LOST|skipped as/);
  await tab.click("#fault");
  assert.match(await tab.textContent("#caption .at"), /gate\.AfterClaim/);
  await tab.click("#all");
  assert.match(await tab.innerText("h1"), /LOST/);
}

async function readWithoutScript(browser) {
  const tab = await browser.newPage({ viewport: narrow, javaScriptEnabled: false });
  await open(tab, "comparison.html");
  assert.equal(await tab.isVisible("#controls"), false);
  assert.match(await tab.innerText(".result"), /exactly once$/);
  await tab.press("input:checked", "ArrowRight");
  assert.match(await tab.innerText(".result"), /^no-dedupe.*2 TIMES/s);
  await open(tab, "test.html");
  await tab.press(".strip .good a", "Enter");
  await tab.waitForSelector(":target", { state: "visible" });
}

withBrowser(async (browser) => {
  const files = fs.readdirSync(".").filter((file) => file.endsWith(".html"));
  const waiting = [...files];
  const defects = [];
  const worker = async () => {
    const tab = await browser.newPage();
    await tab.addInitScript({ path: require.resolve("axe-core/axe.min.js") });
    while (waiting.length > 0) defects.push(...(await inspect(tab, waiting.pop())));
  };
  await Promise.all([worker(), worker()]);
  assert.deepEqual(defects, []);
  await stepByKeyboard(browser);
  await predict(browser);
  await readWithoutScript(browser);
  console.log(`${files.length} pages at ${wide.width} and ${narrow.width} px: no script error, request, overflow or axe-core violation`);
});
