// Broadcast by random gossip, on the event loop of Node.js.
"use strict";

const readline = require("node:readline");
const { setTimeout: sleep } = require("node:timers/promises");

const messages = new Set();

function send(src, dest, body) {
  console.log(JSON.stringify({ src, dest, body }));
}

async function gossip(name, peers) {
  for (;;) {
    await sleep(100 + 200 * Math.random());
    const peer = peers[Math.floor(peers.length * Math.random())];
    send(name, peer, { type: "gossip", messages: [...messages], sent_at: Date.now() });
  }
}

function handle({ src, dest: name, body }) {
  if (body.type === "gossip") {
    for (const message of body.messages) messages.add(message);
    return;
  }
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "init") {
    const peers = body.node_ids.filter((peer) => peer !== name);
    gossip(name, peers);
  } else if (body.type === "broadcast") {
    messages.add(body.message);
  } else if (body.type === "read") {
    reply.messages = [...messages];
  }
  send(name, src, reply);
}

const input = readline.createInterface({ input: process.stdin });
input.on("line", (line) => handle(JSON.parse(line)));
input.on("close", () => process.exit());
