/** Replaces the faults on a report's timeline with bars that can be moved, resized and deleted. */
import { menu } from "./menu.js";

const { make } = faultline;
/** Pixels per row of bars, and pixels that the pointer may move during a click. */
const [ROW, SLACK] = [22, 3];
/** Milliseconds after the last arrow key until the run starts. */
const KEY_DELAY = 400;

/** @typedef {{faults: number[], text: string, period: Period, row: number}} Bar */

/**
 * Gives faults with the same period, such as the hosts of a site, one bar, and overlapping bars different rows.
 * @param {ScheduledFault[]} faults
 * @param {FaultBand[]} bands The faults that began, in the words of the verdict.
 */
const barsOf = (faults, bands) => {
  /** @type {number[]} */
  const ends = [];
  return [...Map.groupBy(faults, ({ at, duration }) => `${at} ${duration}`).values()].map((same) => {
    const { at, duration, is_move } = same[0];
    const incident = (/** @type {ScheduledFault} */ { id, text }) => bands.find(({ name }) => name.startsWith(`f${id} `))?.incident ?? text;
    // A failover begins with a redirect, which needs no words of its own.
    const texts = [...new Set((is_move ? same.slice(-1) : same).map(incident))];
    const text = texts.length > 1 ? `${texts[0]} and ${texts.length - 1} more` : texts[0];
    const free = ends.findIndex((end) => end + 1000 < at);
    const row = free < 0 ? ends.length : free;
    // A bar without a duration is as wide as its text.
    ends[row] = duration ? at + duration : Infinity;
    return { faults: same.map(({ id }) => id), text, period: { at, duration }, row };
  });
};

/**
 * @param {ReportWindow} report
 * @param {ScheduledFault[]} faults
 * @param {(edit: Edit) => void} edit
 */
export const addTrack = ({ document, timeline }, faults, edit) => {
  const { view, run } = timeline;
  const bars = barsOf(faults.filter((fault) => !fault.is_step), run.faults);
  const area = make("div", {});
  area.style.height = `${Math.max(0, ...bars.map(({ row }) => row + 1)) * ROW}px`;
  if (bars.length === 0) area.append(make("span", { textContent: "None yet. A fault appears here as a bar to drag or delete." }));

  /** @param {Bar} bar */
  const add = ({ faults, text, period: original, row }) => {
    let period = original;
    const handle = make("i", { hidden: !period.duration });
    const button = make("button", { type: "button", ariaLabel: `Fault: ${text}`, title: `${text}\nDrag or press the arrow keys to move it, and Delete to remove it.` }, text, handle);
    button.dataset.key = text;
    const place = () => {
      const share = (/** @type {number} */ seconds) => (100 * (Math.min(seconds, run.to) - view.from)) / (view.to - view.from);
      const [from, to] = [Math.max(share(period.at / 1000), 0), share((period.at + (period.duration ?? Infinity)) / 1000)];
      // A fault that the run did not reach stays at the right edge.
      const left = period.at / 1000 >= run.to ? `calc(${from}% - 12px)` : `${from}%`;
      Object.assign(button.style, { left, width: period.duration === 0 ? "auto" : `${to - from}%`, top: `${row * ROW + 1}px`, visibility: to < 0 ? "hidden" : "" });
    };
    /**
     * @param {Period} from
     * @param {number} milliseconds
     * @param {boolean} resizes
     */
    const shift = ({ at, duration }, milliseconds, resizes) => {
      const step = Math.round(milliseconds / 100) * 100;
      period = resizes && duration !== null ? { at, duration: Math.max(duration + step, 100) } : { at: Math.max(at + step, 0), duration };
      place();
    };
    const move = (/** @type {Period} */ period) => edit({ type: "move", faults, period });
    const remove = () => edit({ type: "delete", faults });

    let isDragged = false;
    button.onpointerdown = (down) => {
      const [start, resizes] = [period, down.target === handle];
      isDragged = false;
      button.setPointerCapture(down.pointerId);
      button.onpointermove = ({ clientX }) => {
        isDragged ||= Math.abs(clientX - down.clientX) > SLACK;
        if (isDragged) shift(start, ((clientX - down.clientX) / area.clientWidth) * (view.to - view.from) * 1000, resizes);
      };
      button.onlostpointercapture = () => {
        button.onpointermove = null;
        if (isDragged) move(period);
      };
    };
    button.onclick = ({ detail }) => {
      if (!isDragged || detail === 0) menu(button, text, period, [["Change", move], ["Delete", remove]]);
    };
    let timer = 0;
    button.onkeydown = (event) => {
      const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
      if (!direction && !["Delete", "Backspace"].includes(event.key)) return;
      event.preventDefault();
      clearTimeout(timer);
      if (!direction) return remove();
      shift(period, direction * 1000, event.shiftKey);
      timer = setTimeout(() => move(period), KEY_DELAY);
    };
    area.append(button);
    timeline.onDraw(place);
  };
  bars.forEach(add);

  const scrubber = /** @type {HTMLElement} */ (document.getElementById("scrubber"));
  const track = make("div", { id: "track", role: "group", ariaLabel: "Faults" }, make("span", { textContent: "Faults" }), area);
  scrubber.after(track);
  timeline.onDraw(() => { track.style.width = scrubber.style.width; });
  timeline.hideFaults();
};
