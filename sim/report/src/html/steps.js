"use strict";
/** The story: one step at a time. A step moves the cursor, and marks the processes that it concerns. */
faultline.steps = (scenes, { moveCursor, onScene }) => {
  const { by, make, rich, states } = faultline;
  let scene = scenes[0];
  let chosen = 0;
  /** @type {HTMLButtonElement[]} */
  let numbers = [];
  /** @type {HTMLElement[]} */
  let sentences = [];

  /** @param {number} index */
  const choose = (index) => {
    chosen = index;
    moveCursor(scene.steps[index].at);
  };
  const previous = make("button", { type: "button", textContent: "\u2039", ariaLabel: "Previous step", onclick: () => choose(chosen - 1) });
  const next = make("button", { type: "button", className: "next", textContent: "Next \u203a", ariaLabel: "Next step", onclick: () => choose(chosen + 1) });
  const told = scenes.filter(({ steps }) => steps.length > 0);
  const tabs = told.map(({ id, title }) => make("button", { type: "button", textContent: title, onclick: () => open(id) }));

  /** @param {string} [id] */
  const open = (id) => {
    scene = told.find((one) => one.id === id) ?? told[0] ?? scenes[0];
    onScene(scene);
    by("telling").hidden = told.length === 0;
    if (told.length === 0) return;
    numbers = scene.steps.map((_, index) => make("button", { type: "button", textContent: `${index + 1}`, ariaLabel: `Step ${index + 1}`, onclick: () => choose(index) }));
    // The sentences share one cell, so that the longest decides its height and nothing below it moves.
    sentences = scene.steps.map(({ at, text }) => make("p", {}, make("time", { textContent: `${states.moment(at)} s` }), " ", ...rich(text)));
    tabs.forEach((tab, index) => { tab.ariaPressed = `${told[index] === scene}`; });
    const hadFocus = tabs.find((tab) => tab === document.activeElement);
    const title = told.length > 1 ? make("span", { className: "tabs" }, ...tabs) : make("b", { textContent: scene.title });
    by("telling").replaceChildren(
      make("nav", { ariaLabel: "Steps of the story" }, title, make("span", { className: "numbers" }, previous, ...numbers, next)),
      make("div", { id: "step", ariaLive: "polite" }, ...sentences));
    hadFocus?.focus();
    choose(scene.opening);
  };

  /** @param {number} at */
  const draw = (at) => {
    const { steps } = scene;
    if (steps.length === 0) return [];
    // Two steps can have the same time.
    if (steps[chosen].at !== at) chosen = Math.max(states.first(steps, (step) => step.at > at) - 1, 0);
    const isAtStep = steps[chosen].at === at;
    steps.forEach((_, index) => {
      numbers[index].ariaCurrent = index === chosen ? "step" : null;
      sentences[index].className = index === chosen ? "current" : "";
    });
    by("telling").classList.toggle("elsewhere", !isAtStep);
    previous.disabled = chosen === 0;
    next.disabled = chosen === steps.length - 1;
    return isAtStep ? steps[chosen].lanes : [];
  };

  return { open, draw, chosen: () => (scene === told[0] ? undefined : scene.id) };
};
