// Names what the member's process needs, for tools that copy only the files that an app refers to, as Next.js does for a
// standalone build. The built library imports this file. Nothing calls the function.
exports.tracedFiles = () => {
  const fs = require('node:fs');
  const path = require('node:path');
  return [
    require('bcryptjs'),
    require('level'),
    // A tracer may resolve `require` to the CommonJS build, while Node takes this one.
    require('./dist/index.js'),
    fs.readFileSync(path.join(__dirname, 'dist/understudy-member.cjs')),
    fs.readFileSync(path.join(__dirname, 'dist/detach.cjs')),
    fs.readdirSync(path.join(__dirname, 'dist/console')),
  ];
};
