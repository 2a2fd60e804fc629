// Polls for the live element and patches only the nodes that differ, which preserves expanded sections and keyboard focus.
// Without this script, the page shows the state at the time it was loaded.
"use strict";
(() => {
  const HIDDEN_POLL_INTERVAL = 30000; // ms
  const REQUEST_TIMEOUT = 5000;
  const USER_ATTRIBUTES = new Set(["open", "tabindex"]); // attributes that hold the user's state
  const ICONS = {
    good: '<circle cx="8" cy="8" r="7" fill="#17695f"/><path d="M4.5 8.5l2.5 2.5 4.5-5" fill="none" stroke="#fff" stroke-width="2"/>',
    notice: '<path d="M8 1l7.5 14H.5z" fill="#c98500"/><path d="M8 6v4.500M8 12v1.500" stroke="#000" stroke-width="2"/>',
    bad: '<path d="M1 1h14v14H1z" fill="#a8201a"/><path d="M4.500 4.500l7 7m0-7l-7 7" stroke="#fff" stroke-width="2"/>',
  };
  const live = document.getElementById("live");
  const staleBanner = document.getElementById("silence");
  let lastResponseAt = Date.now();
  let lastPollAt = Date.now();
  let timer = 0;
  let chosen = null; // the slot that the user is pointing at

  // Nodes are patched only from nodes of the same kind; sections must also have the same name.
  const kind = (node) => node.nodeName + ((node.getAttribute && node.getAttribute("aria-labelledby")) || "");

  function patch(from, to) {
    if (from.nodeType !== Node.ELEMENT_NODE) {
      if (from.nodeValue !== to.nodeValue) from.nodeValue = to.nodeValue;
      return;
    }
    for (const { name } of [...from.attributes]) if (!USER_ATTRIBUTES.has(name) && !to.hasAttribute(name)) from.removeAttribute(name);
    for (const { name, value } of to.attributes) if (!USER_ATTRIBUTES.has(name) && from.getAttribute(name) !== value) from.setAttribute(name, value);
    if (from.hasAttribute("data-own")) return;
    let old = from.firstChild;
    const drop = () => {
      const next = old.nextSibling;
      old.remove();
      old = next;
    };
    for (const child of to.childNodes) {
      let match = old;
      while (match && kind(match) !== kind(child)) match = match.nextSibling;
      if (match) {
        while (old !== match) drop();
        patch(old, child);
        old = old.nextSibling;
      } else {
        from.insertBefore(document.importNode(child, true), old);
      }
    }
    while (old) drop();
  }

  // One slot is reachable with the Tab key, and the others from there with the arrow keys.
  const cells = () => [...live.querySelectorAll(".slots td")];

  function describeSlot(cell) {
    const detail = document.getElementById("said");
    if (!detail) return;
    const text = cell ? cell.title : "Hover over a slot, tap it, or select it with the arrow keys.";
    if (detail.textContent !== text) detail.textContent = text;
  }

  function decorate() {
    const all = cells();
    const now = all.find((cell) => cell.classList.contains("now"));
    const reached = all.find((cell) => cell === document.activeElement) || now || all[0];
    for (const cell of all) cell.tabIndex = cell === reached ? 0 : -1;
    describeSlot(chosen && chosen.isConnected ? chosen : null);
    document.title = live.dataset.title;
    showIcon(live.dataset.mood);
  }

  function showIcon(status) {
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16">${ICONS[status]}</svg>`;
    const icon = document.getElementById("icon");
    const href = "data:image/svg+xml," + encodeURIComponent(svg);
    if (icon.getAttribute("href") !== href) icon.setAttribute("href", href);
  }

  function choose(cell) {
    chosen = cell;
    describeSlot(cell);
  }

  const cellAt = (event) => {
    const found = document.elementFromPoint(event.clientX, event.clientY);
    return found && found.closest(".slots td");
  };
  for (const name of ["pointermove", "pointerdown"]) {
    live.addEventListener(name, (event) => {
      const cell = event.target.closest(".slots") && cellAt(event);
      if (cell && cell !== chosen) choose(cell);
    });
  }
  live.addEventListener("focusin", (event) => {
    if (event.target.matches(".slots td")) choose(event.target);
  });
  live.addEventListener("keydown", (event) => {
    if (!event.target.matches(".slots td")) return;
    const all = cells();
    const row = event.target.parentNode.querySelectorAll("td").length;
    const at = all.indexOf(event.target);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, ArrowUp: at - row, ArrowDown: at + row, Home: at - (at % row), End: at - (at % row) + row - 1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    if (!all[to]) return;
    event.target.tabIndex = -1;
    all[to].tabIndex = 0;
    all[to].focus();
  });

  // Marks the page as out of date.
  function showStale(why) {
    const seconds = Math.round((Date.now() - lastResponseAt) / 1000);
    staleBanner.textContent = `No response for ${seconds} s (${why}). This page is out of date. Check that the program and its machine are running.`;
    staleBanner.hidden = false;
    document.body.classList.add("old");
    document.title = "✕ no response";
    showIcon("bad");
  }

  async function poll() {
    clearTimeout(timer);
    const waited = Date.now() - lastPollAt;
    lastPollAt = Date.now();
    try {
      const response = await fetch(`?live=${waited}`, { cache: "no-store", signal: AbortSignal.timeout(REQUEST_TIMEOUT) });
      if (!response.ok) throw new Error(`status ${response.status}`);
      const fresh = new DOMParser().parseFromString(await response.text(), "text/html").getElementById("live");
      if (!fresh) throw new Error("unexpected response");
      // The program's script or style has changed since this page was loaded.
      if (fresh.dataset.build !== live.dataset.build) return location.reload();
      lastResponseAt = Date.now();
      staleBanner.hidden = true;
      document.body.classList.remove("old");
      patch(live, fresh);
      decorate();
    } catch (error) {
      showStale(error.name === "TimeoutError" ? "timed out" : error.message);
    }
    schedulePoll();
  }

  function schedulePoll() {
    clearTimeout(timer);
    const again = Number(live.dataset.again) || 2000;
    timer = setTimeout(poll, document.hidden ? Math.max(again, HIDDEN_POLL_INTERVAL) : again);
  }

  decorate();
  if (live.dataset.again === "0") return; // a static page
  document.addEventListener("visibilitychange", () => (document.hidden ? schedulePoll() : poll()));
  schedulePoll();
})();
