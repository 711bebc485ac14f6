/** Orders the results of Sphinx's search. Each result is a section; section_search.py writes the index. */
/* global DOCUMENTATION_OPTIONS, Scorer, Stemmer, splitQuery, stopwords */

DOCUMENTATION_OPTIONS.LINK_SUFFIX = ""; // the names in the index are complete URLs

{
  const stemmer = new Stemmer();
  const ignored = new Set(stopwords);
  const stems = (text) =>
    splitQuery(text.toLowerCase())
      .filter((word) => !ignored.has(word))
      .map((word) => stemmer.stemWord(word));
  const wanted = stems(new URLSearchParams(globalThis.location.search).get("q") ?? "");
  const isForContributors = (url) => /^(internals\/|project\/contributing)/.test(url);

  /** A match in the section's heading counts most, and then each match in its heading or its page's title. */
  Scorer.score = ([url, title]) => {
    const heading = stems(title.split(" › ").at(-1));
    const words = stems(title);
    const matches = words.filter((word) => wanted.includes(word)).length;
    const inHeading = wanted.every((word) => heading.includes(word));
    const brevity = matches > 0 ? -words.length : 0;
    return 100 * inHeading + 20 * matches + brevity - 50 * isForContributors(url);
  };
}
