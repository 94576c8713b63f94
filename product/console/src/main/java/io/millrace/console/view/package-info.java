/** What all pages of the console share: requests, JSON, and the cluster as one user may see it. */
@NullMarked
package io.millrace.console.view;

import org.jspecify.annotations.NullMarked;
