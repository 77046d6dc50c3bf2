const fs = require('fs');

module.exports = async ({ key }) => fs.writeFileSync(`done/${key}`, '');
