/** {@code millrace doctor}. Each class of checks reports to a {@code Diagnosis}. None of them changes anything. */
@NullMarked
package io.millrace.cli.doctor;

import org.jspecify.annotations.NullMarked;
