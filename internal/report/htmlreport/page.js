"use strict";

const collator = new Intl.Collator("en", { numeric: true });

/**
 * Reports whether a text contains every word of a query, ignoring case.
 * @param {string} text
 * @param {string} query
 * @returns {boolean}
 */
function matches(text, query) {
  const lower = text.toLowerCase();
  return query.toLowerCase().split(/\s+/).every((word) => lower.includes(word));
}

/**
 * Makes a table sortable, filterable and expandable.
 * @param {HTMLElement} section
 */
function setUpTable(section) {
  const body = section.querySelector("tbody");
  const filter = section.querySelector("input"); // a short table has none
  /** @type {HTMLButtonElement} */
  const more = section.querySelector(".more");
  const headings = [...section.querySelectorAll("th")];
  const limit = Number(section.dataset.limit);
  const rows = [...body.rows];

  /**
   * Gives cells the headings that they show on a narrow screen. A name in the first cell needs none.
   * @param {HTMLTableRowElement} row
   */
  function labelCells(row) {
    for (const [i, cell] of [...row.cells].entries()) {
      if (i > 0 || cell.dataset.value) cell.dataset.label = headings[i].textContent;
    }
  }

  function update() {
    const expanded = more.ariaExpanded === "true";
    const query = filter?.value ?? "";
    let found = 0;
    for (const row of rows) {
      const match = !query || matches([...row.cells].map((cell) => cell.textContent).join(" "), query);
      if (match) found++;
      row.hidden = !match || (!expanded && found > limit);
      if (!row.hidden) labelCells(row);
    }
    more.hidden = found <= limit;
    more.textContent = expanded ? "Show fewer" : `Show all ${found} rows`;
    section.querySelector("[role=status]").textContent = query ? `${found} of ${rows.length} rows match` : "";
  }

  /** @param {HTMLTableCellElement} heading */
  function sortBy(heading) {
    const numeric = heading.classList.contains("number");
    const descending = heading.ariaSort ? heading.ariaSort === "ascending" : numeric;
    rows.sort((a, b) => {
      const [x, y] = (descending ? [b, a] : [a, b]).map((row) => row.cells[heading.cellIndex]);
      return numeric ? Number(x.dataset.value ?? 0) - Number(y.dataset.value ?? 0) : collator.compare(x.textContent, y.textContent);
    });
    for (const other of headings) other.ariaSort = null;
    heading.ariaSort = descending ? "descending" : "ascending";
    body.replaceChildren();
    for (const row of rows) body.append(row);
    update();
  }

  for (const heading of headings) heading.addEventListener("click", () => sortBy(heading));
  filter?.addEventListener("input", update);
  more.addEventListener("click", () => {
    more.ariaExpanded = String(more.ariaExpanded !== "true");
    update();
  });
  update();
}

/**
 * Connects a section's slider or buttons to its frames.
 * @param {HTMLElement} section
 */
function setUpFrames(section) {
  /** @type {NodeListOf<HTMLElement>} */
  const frames = section.querySelectorAll(".frame");
  const buttons = section.querySelectorAll(".switch button");
  /** @type {HTMLInputElement} */
  const slider = section.querySelector(".slider input");

  /** @param {number} index */
  function show(index) {
    frames.forEach((frame, i) => (frame.hidden = i !== index));
    buttons.forEach((button, i) => (button.ariaPressed = String(i === index)));
    if (slider) {
      slider.ariaValueText = section.querySelector("output").value = frames[index].dataset.label;
      section.querySelector(".cursor").setAttribute("x", frames[index].dataset.x);
    }
  }

  buttons.forEach((button, i) => button.addEventListener("click", () => show(i)));
  if (slider) {
    slider.addEventListener("input", () => show(slider.valueAsNumber));
    show(0);
  }
}

const sections = /** @type {HTMLElement[]} */ ([...document.querySelectorAll(".section")]);
sections.forEach(setUpFrames);
document.querySelectorAll(".table").forEach(setUpTable);

document.querySelector(".overview")?.addEventListener("click", (event) => {
  const link = /** @type {HTMLElement} */ (event.target).closest("a");
  if (!link) return;
  const section = /** @type {HTMLDetailsElement} */ (document.querySelector(link.hash));
  section.hidden = false;
  section.open = true;
});

document.getElementById("find")?.addEventListener("input", (event) => {
  const query = /** @type {HTMLInputElement} */ (event.target).value;
  for (const section of sections) section.hidden = !matches(section.querySelector("summary").textContent, query);
  document.getElementById("nothing").hidden = sections.some((section) => !section.hidden);
});

document.getElementById("theme").addEventListener("click", () => {
  const style = document.documentElement.style;
  const dark = style.colorScheme ? style.colorScheme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  style.colorScheme = dark ? "light" : "dark";
});
