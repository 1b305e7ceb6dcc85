// Prints from several timers, with randomness, and echoes its input.
const crypto = require("crypto");
const readline = require("readline");

function tick(name) {
  setTimeout(() => {
    // This runs on the thread pool.
    crypto.randomBytes(8, (error, bytes) => {
      console.log("tick", name, Date.now(), performance.now(), process.pid, bytes.toString("hex"));
      tick(name);
    });
  }, 50 + 100 * Math.random());
}

["a", "b", "c"].forEach(tick);
readline.createInterface({ input: process.stdin }).on("line", (line) => {
  setTimeout(() => console.log("echo", line), 20 * Math.random());
});
