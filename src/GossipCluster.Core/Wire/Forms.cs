using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace GossipCluster.Core.Wire;

/// <summary>The forms that others are built from.</summary>
public static partial class Forms
{
    /// <summary>Any number. Small ones take few bytes.</summary>
    public static readonly Form<ulong> Varint = new((ref reader) => reader.ReadVarint(), (writer, value) => writer.WriteVarint(value));

    /// <summary>A number from 0. Small ones take few bytes.</summary>
    public static readonly Form<long> Long = new((ref reader) => reader.ReadLong(), (writer, value) => writer.WriteVarint((ulong)value));

    /// <summary>Eight bytes, for random numbers and hashes.</summary>
    public static readonly Form<ulong> Fixed64 = new((ref reader) => reader.ReadUInt64(), (writer, value) => writer.WriteUInt64(value));

    /// <summary>A floating-point number in 8 bytes.</summary>
    public static readonly Form<double> Real = Fixed64.As(BitConverter.UInt64BitsToDouble, BitConverter.DoubleToUInt64Bits);

    /// <summary>Sixteen bytes, for hashes.</summary>
    public static readonly Form<UInt128> Fixed128 = Fields(Fixed64, Fixed64, (low, high) => new UInt128(high, low), value => ((ulong)value, (ulong)(value >> 64)));

    /// <summary>One byte, 0 or 1.</summary>
    public static readonly Form<bool> Flag =
        new((ref reader) => reader.ReadInt(1, "a flag, 0 or 1") == 1, (writer, flag) => writer.WriteCount(flag ? 1 : 0));

    /// <summary>No bytes, for a type with only one value.</summary>
    public static Form<T> Always<T>(T value) => new((ref _) => value, (_, _) => { });

    /// <summary>A number within limits. Small ones take few bytes.</summary>
    public static Form<int> Number(int min, int max, string expected) => new(
        (ref reader) =>
        {
            var value = reader.ReadInt(max, expected);
            if (value < min) reader.Fail(expected);
            return value;
        },
        (writer, value) => writer.WriteCount(value));

    /// <summary>A time in whole milliseconds. A time beyond a limit is written as the limit.</summary>
    public static Form<TimeSpan> Milliseconds(int min, int max) =>
        Number(min, max, $"{min} to {max} milliseconds").As(number => TimeSpan.FromMilliseconds(number), time => (int)Math.Clamp(time.TotalMilliseconds, min, max));

    /// <summary>The count of bytes, then the bytes.</summary>
    public static Form<ReadOnlyMemory<byte>> Bytes(int bytesMax) =>
        new((ref reader) => LargeBytes.CopyOf(reader.ReadPrefixed(bytesMax)), (writer, value) => writer.WritePrefixed(value.Span));

    /// <summary>The count of bytes, then the text in UTF-8.</summary>
    public static Form<string> Text(int bytesMax) => new(
        (ref reader) =>
        {
            var bytes = reader.ReadPrefixed(bytesMax);
            if (Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
            reader.Fail("text in UTF-8");
            return string.Empty;
        },
        (writer, value) =>
        {
            writer.WriteCount(Encoding.UTF8.GetByteCount(value));
            Encoding.UTF8.GetBytes(value, writer);
        });

    /// <summary>A flag, then the value if there is one.</summary>
    public static Form<T?> Optional<T>(Form<T> form) => new(
        (ref reader) => Flag.Read(ref reader) ? form.Read(ref reader) : default,
        (writer, value) =>
        {
            Flag.Write(writer, value is not null);
            if (value is not null) form.Write(writer, value);
        });

    /// <summary>The same as <see cref="Optional"/>, for structs.</summary>
    public static Form<T?> OptionalValue<T>(Form<T> form)
        where T : struct => Optional(form.As<T?>(value => value, value => value!.Value));

    /// <summary>A last field that an older form of a message lacks. Null takes no bytes, so it gives the older form.</summary>
    public static Form<T?> Appended<T>(Form<T> form)
        where T : struct => new(
        (ref reader) => reader.AtEnd ? null : form.Read(ref reader),
        (writer, value) =>
        {
            if (value is { } present) form.Write(writer, present);
        });

    /// <summary>The count of the elements, then the elements. Each must take at least one byte.</summary>
    public static Form<IReadOnlyList<T>> ListOf<T>(Form<T> element, int countMax = int.MaxValue) => new(
        (ref reader) =>
        {
            var count = reader.ReadCount(1);
            if (count > countMax) reader.Fail($"at most {countMax} elements");

            // The array grows with what was read, so a false count does not allocate much.
            var list = new T[Math.Min(count, 16)];
            for (var i = 0; i < count && !reader.Failed; i++)
            {
                if (i == list.Length) Array.Resize(ref list, Math.Min(count, 2 * i));
                list[i] = element.Read(ref reader);
            }

            return list;
        },
        (writer, list) =>
        {
            writer.WriteCount(list.Count);
            for (var i = 0; i < list.Count; i++) element.Write(writer, list[i]);
        });

    /// <summary>The same as <see cref="ListOf"/>, for immutable arrays.</summary>
    public static Form<ImmutableArray<T>> ArrayOf<T>(Form<T> element, int countMax = int.MaxValue) =>
        ListOf(element, countMax).As(list => ImmutableCollectionsMarshal.AsImmutableArray((T[])list), array => array);

    /// <summary>A byte for the version, then the value. Other versions are refused.</summary>
    /// <param name="what">What the bytes are, for the error message: "a metadata message".</param>
    /// <param name="version">The version.</param>
    /// <param name="form">The form of the value.</param>
    public static Form<T> Versioned<T>(string what, byte version, Form<T> form) => new(
        (ref reader) =>
        {
            if (reader.ReadByte() != version) reader.Fail($"{what} of version {version}");
            return form.Read(ref reader);
        },
        (writer, value) =>
        {
            writer.WriteByte(version);
            form.Write(writer, value);
        });

    /// <summary>One of several types: a byte for its number, then its own form.</summary>
    /// <param name="what">What the types have in common, for the error message: "a metadata message".</param>
    /// <param name="cases">The types. Once released, a number always means the same type.</param>
    public static Form<T> Union<T>(string what, params (byte Number, ICase<T> Form)[] cases)
        where T : class
    {
        var byNumber = new ICase<T>?[byte.MaxValue + 1];
        foreach (var (number, form) in cases.ToDictionary()) byNumber[number] = form;
        var types = Array.ConvertAll(cases, one => one.Form.Type);
        return new Form<T>(
            (ref reader) =>
            {
                if (byNumber[reader.ReadByte()] is { } form) return form.Read(ref reader);
                reader.Fail($"the kind of {what}");
                return null!;
            },
            (writer, value) =>
            {
                var index = 0;
                while (index < types.Length && types[index] != value.GetType()) index++;
                if (index == types.Length) throw new UnreachableException($"{value.GetType().Name} has no binary form.");
                writer.WriteByte(cases[index].Number);
                cases[index].Form.Write(writer, value);
            });
    }
}
