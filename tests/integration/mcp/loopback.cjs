// The reference server listens on all addresses, and has no option for that. This gives it a free port of loopback, and prints the port.
const { Server } = require('node:net');

const listen = Server.prototype.listen;
Server.prototype.listen = function () {
  return listen.call(this, 0, '127.0.0.1', () => console.log(`port=${this.address().port}`));
};
