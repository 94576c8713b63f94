/**
 * Parts that all commands share: base classes, connection options, exit codes and error messages.
 *
 * <pre>
 * CliCommand                   --help, output streams
 *   CommandGroup               a command with subcommands
 *   ResultCommand              --json
 *     AdminCommand             sends requests to the cluster
 *     DataDirectoryCommand     works on the files of a stopped broker
 * </pre>
 */
@NullMarked
package io.millrace.cli.command;

import org.jspecify.annotations.NullMarked;
