/** Looks at a page at the widths of a phone and of a desktop. */
import type { Page } from 'playwright-core';
import type { Test } from 'tap';

export const PHONE = { width: 390, height: 740 };
const SIZES = { desktop: { width: 1200, height: 700 }, phone: PHONE };

/** Waits for the text, and returns the visible text on a phone. `SCREENSHOTS` names a directory for the pictures. */
export async function look(t: Test, page: Page, selector: string, text: RegExp): Promise<string> {
  await page.locator(selector, { hasText: text }).first().waitFor();
  const directory = process.env['SCREENSHOTS'];
  for (const [device, size] of Object.entries(SIZES)) {
    await page.setViewportSize(size);
    t.equal(await page.evaluate('document.documentElement.scrollWidth'), size.width, 'no overflow');
    const name = `${t.name} ${text.source} ${device}`.replace(/\W+/g, '-');
    if (directory !== undefined)
      await page.screenshot({ path: `${directory}/${name}.png`, fullPage: selector !== 'dialog' });
  }
  return page.innerText('main');
}
