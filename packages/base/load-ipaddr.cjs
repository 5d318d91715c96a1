// Loads the library on first use. An ES module can do that only asynchronously, or in a way that cannot be bundled.
module.exports = () => require('ipaddr.js');
