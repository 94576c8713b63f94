package io.millrace.cli.quota;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of bytes, which may end in K, M or G (KiB, MiB, GiB). */
final class ByteRateConverter implements ITypeConverter<Double> {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,15})([KMG]?)");
    private static final String UNITS = "KMG";
    private static final int KIB_BITS = 10;

    @Override
    public Double convert(String text) {
        Matcher rate = FORMAT.matcher(text.toUpperCase(Locale.ROOT));
        if (!rate.matches()) {
            throw new TypeConversionException("'" + text + "' is not a number of bytes like 500000, 500K or 10M");
        }
        int unit = rate.group(2).isEmpty() ? 0 : 1 + UNITS.indexOf(rate.group(2));
        return Math.scalb(Double.parseDouble(rate.group(1)), unit * KIB_BITS);
    }
}
