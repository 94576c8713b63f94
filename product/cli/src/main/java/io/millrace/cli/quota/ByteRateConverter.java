package io.millrace.cli.quota;

import io.millrace.system.Quantities;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of bytes, which may end in K, M or G (KiB, MiB, GiB). */
final class ByteRateConverter implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
        return Quantities.bytes(text)
                .map(Long::doubleValue)
                .orElseThrow(() -> new TypeConversionException(
                        "'" + text + "' is not a number of bytes like 500000, 500K or 10M"));
    }
}
