/** The routes that search several topics. */
@NullMarked
package io.millrace.rest.find;

import org.jspecify.annotations.NullMarked;
