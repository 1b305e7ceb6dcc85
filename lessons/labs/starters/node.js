#!/usr/bin/env node
// A node for netsplit or Maelstrom. Your part is at the bottom of the file.
//
// A node reads JSON messages from stdin and writes them to stdout, one per line. A message is
// { src, dest, body }. For timers, use setTimeout and setInterval as you normally would.
"use strict";

const readline = require("node:readline");

// Error codes. After TIMEOUT or CRASH, a request may still take effect. The others promise that it won't.
const TIMEOUT = 0;
const NOT_SUPPORTED = 10;
const TEMPORARILY_UNAVAILABLE = 11;
const CRASH = 13;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;
const TXN_CONFLICT = 30;

/** Use this instead of console.log, because stdout is reserved for messages. */
const log = console.error;

/** Speaks the protocol, and passes each message to the handler for its type. */
class Node {
  id = null; // such as "n0"
  nodeIds = []; // every node, in the same order everywhere
  peers = []; // every node but this one
  #handlers = new Map([["init", (request) => this.#init(request)]]);
  #start = () => {};
  #lastMessageId = 0;
  #callbacks = new Map();

  /** Calls handler with every message of this type. */
  on(type, handler) {
    this.#handlers.set(type, handler);
  }

  /** Calls action once the node knows its ID and its peers. Set your first timers there. */
  onStart(action) {
    this.#start = action;
  }

  /** Sends a message, which the network may delay or lose. */
  send(dest, body) {
    process.stdout.write(JSON.stringify({ src: this.id, dest, body }) + "\n");
  }

  /** Answers a client's request, or a message that a peer sent with rpc. */
  reply(request, body) {
    this.send(request.src, { ...body, in_reply_to: request.body.msg_id });
  }

  replyError(request, code, text) {
    this.reply(request, { type: "error", code, text });
  }

  /** Sends a request, and calls back exactly once: with the reply's body, or with a TIMEOUT error. */
  rpc(dest, body, callback, timeoutMs = 1000) {
    const messageId = ++this.#lastMessageId;
    const error = { type: "error", code: TIMEOUT, text: `${dest} didn't reply in time` };
    const timer = setTimeout(() => this.#finishRpc(messageId, error), timeoutMs);
    this.#callbacks.set(messageId, { callback, timer });
    this.send(dest, { ...body, msg_id: messageId });
  }

  /** Shows values on this node's card in netsplit, as in report({ role: "leader", term: 3 }). */
  report(state) {
    if (process.env.NETSPLIT === "1") this.send("netsplit", { ...state, type: "state" });
  }

  /** Handles messages and timers until stdin closes. */
  run() {
    const input = readline.createInterface({ input: process.stdin });
    input.on("line", (line) => this.#receive(JSON.parse(line)));
    input.on("close", () => process.exit());
  }

  #init(request) {
    this.id = request.body.node_id;
    this.nodeIds = request.body.node_ids;
    this.peers = this.nodeIds.filter((name) => name !== this.id);
    this.reply(request, { type: "init_ok" });
    this.#start();
  }

  #receive(message) {
    const { type } = message.body;
    if (this.id === null && type !== "init") return; // A peer started before we did.
    if ("in_reply_to" in message.body) {
      this.#finishRpc(message.body.in_reply_to, message.body);
    } else if (this.#handlers.has(type)) {
      this.#handlers.get(type)(message);
    } else {
      log(`There's no handler for ${type}. Add one with node.on("${type}", ...).`);
      if ("msg_id" in message.body) this.replyError(message, NOT_SUPPORTED, `no handler for ${type}`);
    }
  }

  #finishRpc(messageId, body) {
    const pending = this.#callbacks.get(messageId);
    if (!pending) return;
    this.#callbacks.delete(messageId);
    clearTimeout(pending.timer);
    pending.callback(body);
  }
}

const node = new Node();

// ---------------------------------------- Your code starts here ----------------------------------------

// {{lab}}
