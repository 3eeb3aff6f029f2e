/** The progress, the Cancel button and the error of one task at a time. */
import { requests } from "./engine.js";

const { by, make } = faultline;

/**
 * Fills the element `id`.
 * @param {string} id
 */
export const status = (id) => {
  const bar = make("progress", { hidden: true, ariaLabel: "Progress" });
  const text = make("output", {});
  const cancel = make("button", { type: "button", textContent: "Cancel", hidden: true });
  const error = make("pre", { className: "error", role: "alert" });
  by(id).append(make("div", { className: "progress" }, bar, cancel, text), error);
  /** @type {AbortController | null} */
  let current = null;
  cancel.onclick = () => current?.abort();

  /** @param {string} message */
  const say = (message) => {
    if (text.textContent !== message) text.textContent = text.title = message;
  };

  /**
   * Runs a task in place of the current one. The task returns the message to leave. Returns false if it failed or was
   * cancelled, unless another task has replaced it.
   * @param {string} what
   * @param {(ask: Ask, signal: AbortSignal) => Promise<string>} task
   */
  const run = async (what, task) => {
    current?.abort();
    const own = new AbortController();
    current = own;
    const send = requests(own.signal);
    /** @type {Ask} */
    const ask = (type, fields, onUpdate) => {
      bar.removeAttribute("value");
      return send(type, fields, (update) => {
        if (!update.progress) return onUpdate?.(update);
        Object.assign(bar, { max: update.progress.total, value: update.progress.done });
        say(`${update.progress.what}\u2026`);
      });
    };
    say(`${what}\u2026`);
    text.classList.remove("result");
    error.textContent = "";
    bar.hidden = cancel.hidden = false;
    let [message, hasSucceeded] = ["", false];
    try {
      [message, hasSucceeded] = [await task(ask, own.signal), true];
    } catch (thrown) {
      if (own.signal.aborted) message = "Cancelled.";
      else error.textContent = thrown instanceof Error ? thrown.message : String(thrown);
    }
    if (current !== own) return true;
    current = null;
    bar.hidden = cancel.hidden = true;
    say(message);
    text.classList.toggle("result", hasSucceeded);
    return hasSucceeded;
  };

  return { run, say };
};
