/** The dialog with the link to a run or an audit, and its files. */
import { download } from "./files.js";
import { status } from "./status.js";

const { by, make } = faultline;
const task = status("sharing-status");
const link = /** @type {HTMLInputElement} */ (by("link"));
/** Length from which chat and mail programs often cut a link off. */
const LONG_LINK = 8_000;

export const RECEIVED = "This link opens Faultline, which simulates a Kafka cluster and its failures in your browser. No real cluster is involved.";

link.onfocus = () => link.select();
by("copy").onclick = () => task.run("Copying", async () => {
  await navigator.clipboard.writeText(link.value);
  return "Copied.";
});

/**
 * @param {[label: string, save: () => void][]} files
 * @param {(ask: Ask) => Promise<string>} fragment
 */
const offer = (files, fragment) => {
  by("sharing-actions").replaceChildren(
    ...files.map(([label, onclick]) => make("button", { type: "button", textContent: `Download ${label}`, onclick })),
    make("button", { textContent: "Close" }));
  link.value = "";
  /** @type {HTMLDialogElement} */ (by("sharing")).showModal();
  task.run("Making the link", async (ask) => {
    link.value = new URL(`#${await fragment(ask)}`, location.href).href;
    return link.value.length > LONG_LINK ? "The link is long, and some programs may cut it off." : "";
  });
};

/**
 * Offers a run. Its link has the experiment first, then `&NAME=VALUE` for the cursor and for the compared experiments.
 * @param {string} name
 * @param {ExperimentState} state
 * @param {string} html
 */
export const shareRun = (name, { experiment, before, earlier, at, story }, html) => {
  const { scenario, seed, start_up_seed } = experiment;
  const seeds = `--seed ${seed}${start_up_seed === seed ? "" : ` --start-up-seed ${start_up_seed}`}`;
  const saveReplay = () => task.run("Recording the run", async (ask) => {
    const { file } = await ask("record", { experiment });
    download(`${name}.flt`, Uint8Array.from(atob(file), (character) => character.charCodeAt(0)));
    return `Saved. To verify it: sim replay ${name}.flt`;
  });
  offer([
    ["the report", () => download(`${name}.html`, html)],
    ["the scenario", () => download(`${name}.yaml`, `# To repeat the run: sim run FILE ${seeds}\n${scenario}`)],
    ["a replay file", saveReplay],
  ], async (ask) => {
    const [own, compared, origin] = await Promise.all([experiment, before, earlier[0]].map((one) => one && ask("share", { experiment: one })));
    const fields = { at: at?.toFixed(3), story, before: compared, origin: origin === compared ? "before" : origin };
    return [own, ...Object.entries(fields).filter(([key, value]) => value && (key !== "origin" || origin)).map((pair) => pair.join("="))].join("&");
  });
};

/**
 * Reads the fragment of a link to a run. A link of an earlier release has only the experiment.
 * @param {Ask} ask
 * @param {string} fragment
 * @returns {Promise<ExperimentState & {opened: Opened}>}
 */
export const readLink = async (ask, fragment) => {
  const [own, ...rest] = fragment.split("&");
  const fields = new URLSearchParams(rest.join("&"));
  const opened = await ask("follow", { link: own });
  /** @param {string | null} link */
  const follow = async (link) => (link ? (await ask("follow", { link })).experiment : undefined);
  const before = await follow(fields.get("before"));
  const origin = fields.get("origin") === "before" ? before : await follow(fields.get("origin"));
  const at = Number.parseFloat(fields.get("at") ?? "");
  return {
    opened, experiment: opened.experiment, before, earlier: origin ? [origin] : [],
    at: Number.isFinite(at) ? at : undefined, story: fields.get("story") ?? undefined,
  };
};

/**
 * Offers an audit.
 * @param {Source} source
 * @param {Goal} goal
 * @param {string} html
 */
export const shareAudit = (source, goal, html) => {
  const saveCluster = () => task.run("Writing the cluster", async (ask) => {
    download("cluster.yaml", (await ask("share-audit", { source, goal })).scenario);
    return "Saved. Drop the file on the start page to audit it again.";
  });
  offer([["the report", () => download("audit.html", html)], ["the cluster", saveCluster]], async (ask) => {
    const { link } = await ask("share-audit", { source, goal });
    if (!link) throw new Error("the cluster is too large for a link; download the report or the cluster instead");
    return link;
  });
};
