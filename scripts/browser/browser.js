// Opens pages in the Chromium that $CHROMIUM names.
const { pathToFileURL } = require("node:url");
const { chromium } = require("playwright-core");

exports.wide = { width: 1280, height: 800 };
exports.narrow = { width: 360, height: 740 };
exports.open = (tab, file) => tab.goto(pathToFileURL(file).href);

exports.withBrowser = async (work) => {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu", "--disable-quic", "--disable-lcd-text"] });
  try {
    await work(browser);
  } finally {
    await browser.close();
  }
};
