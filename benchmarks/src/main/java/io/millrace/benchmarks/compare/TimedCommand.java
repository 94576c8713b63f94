package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;

/** The time, peak resident memory and output of a command that has succeeded. */
record TimedCommand(double seconds, double peakMb, List<String> lines) {
    static TimedCommand run(List<String> command) throws IOException, InterruptedException {
        Path output = Options.path("data").resolve("output");
        long start = System.nanoTime();
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        double peakMb = 0;
        while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
            peakMb = Math.max(peakMb, peakMb(process.pid()));
        }
        if (process.exitValue() != 0) {
            throw new IOException(command + " has ended with the exit code " + process.exitValue());
        }
        return new TimedCommand((System.nanoTime() - start) / 1e9, peakMb, Files.readAllLines(output));
    }

    /** Returns 0 for a process that has ended. */
    static double peakMb(long pid) {
        try {
            return ServerProcesses.procBytes(pid + "/status", "VmHWM") / 1e6;
        } catch (IOException | NoSuchElementException ended) {
            return 0;
        }
    }
}
