// Usage: pictures.js DIR OUT. Takes the pictures of the manual from the pages in DIR.
const { narrow, open, wide, withBrowser } = require("./browser");

const [dir, out] = process.argv.slice(2);

withBrowser(async (browser) => {
  for (const [name, height] of Object.entries({ run: 1140, comparison: 1240, test: 1400 })) {
    const tab = await browser.newPage({ viewport: { ...wide, height } });
    await open(tab, `${dir}/${name}.html`);
    // With the consumer's code folded, the timeline fits into the picture.
    await tab.$$eval("#timeline details", (listings) => listings.forEach((code) => (code.open = false)));
    await tab.screenshot({ path: `${out}/${name}.png` });
    await tab.setViewportSize({ ...narrow, height: 1400 });
    await tab.emulateMedia({ colorScheme: "dark" });
    await tab.screenshot({ path: `${out}/${name}-phone.png` });
  }
});
