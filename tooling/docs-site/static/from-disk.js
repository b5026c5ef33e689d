// A browser runs no modules in a page that was opened as a file, and resolves "/" to the root of the disk. This script
// repairs the links of such a page, and says how to get the search.
if (location.protocol === 'file:') {
  const { src } = /** @type {HTMLScriptElement} */ (document.currentScript);
  for (const name of ['href', 'src'])
    for (const element of document.querySelectorAll(`:is(a, img)[${name}^="/"]`))
      element.setAttribute(
        name,
        new URL(`.${element.getAttribute(name)}`.replace(/\/(?=#|$)/, '/index.html'), src).href,
      );
  for (const group of document.querySelectorAll('.collapsed')) group.classList.remove('collapsed');
  document.documentElement.classList.add('from-disk');
  const search = document.querySelector('.VPNavBarSearch');
  if (search)
    search.innerHTML = `<a href="${new URL('README.txt', src)}">To search, run <code>node serve.mjs</code></a>`;
}
