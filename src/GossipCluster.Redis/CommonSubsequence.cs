using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>Bytes that follow each other in both strings: where they begin in each, and how many they are.</summary>
internal readonly record struct CommonRun(int InFirst, int InSecond, int Length);

/// <summary>Finds a longest common subsequence of two strings.</summary>
/// <remarks>
/// In the usual table of lengths, a cell equals its left neighbour or exceeds it by 1. So one bit stands for a cell: it is set if they are
/// equal. One addition then computes 64 cells of a row. The table is stored as strips of 64 columns.
/// </remarks>
internal static class CommonSubsequence
{
    private const int StripColumns = 64;
    private const int RowsAtOnce = 16 << 10;

    /// <summary>The memory that a search needs, which is also a measure of its work.</summary>
    public static long TableBytesOf(int firstLength, int secondLength) => (long)firstLength * StripsOf(secondLength) * sizeof(ulong);

    /// <summary>The runs of the subsequence, from last to first. Of several that are equally long, it finds the same as Redis.</summary>
    public static async Sliced<List<CommonRun>> Find(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> second, Slicer slicer)
    {
        var table = await Fill(first, second, slicer);
        List<CommonRun> runs = [];
        var (row, column) = (first.Length - 1, second.Length - 1);
        while (row >= 0 && column >= 0)
        {
            var length = 0;
            while (length <= Math.Min(row, column) && first.Span[row - length] == second.Span[column - length]) length++;
            await slicer.Visit(1 + length);
            if (length > 0)
            {
                row -= length;
                column -= length;
                runs.Add(new CommonRun(row + 1, column + 1, length));
                continue;
            }

            var cells = table[(column / StripColumns * first.Length) + row];
            if (ulong.IsOddInteger(cells >> (column % StripColumns))) column--;
            else row--;
        }

        return runs;
    }

    private static int StripsOf(int columns) => (columns + StripColumns - 1) / StripColumns;

    private static async Sliced<ulong[]> Fill(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> second, Slicer slicer)
    {
        var table = new ulong[first.Length * StripsOf(second.Length)];
        if (table.Length == 0) return table;

        var carries = new bool[first.Length];
        var columnsOfByte = new ulong[byte.MaxValue + 1];
        for (var strip = 0; strip < StripsOf(second.Length); strip++)
        {
            FindColumns(second.Span[(strip * StripColumns)..], columnsOfByte);
            var above = ulong.MaxValue;
            for (var row = 0; row < first.Length; row += RowsAtOnce)
            {
                var count = Math.Min(RowsAtOnce, first.Length - row);
                var rows = table.AsSpan((strip * first.Length) + row, count);
                FillRows(rows, above, first.Span[row..], columnsOfByte, carries.AsSpan(row));
                above = rows[^1];
                await slicer.Visit(StripColumns + count);
            }
        }

        return table;
    }

    private static void FindColumns(ReadOnlySpan<byte> bytes, ulong[] columnsOfByte)
    {
        Array.Clear(columnsOfByte);
        for (var column = 0; column < Math.Min(StripColumns, bytes.Length); column++) columnsOfByte[bytes[column]] |= 1UL << column;
    }

    /// <summary>The addition of each row continues in the next strip, with its carry.</summary>
    private static void FillRows(Span<ulong> rows, ulong above, ReadOnlySpan<byte> bytes, ulong[] columnsOfByte, Span<bool> carries)
    {
        for (var row = 0; row < rows.Length; row++)
        {
            var matches = columnsOfByte[bytes[row]];
            var sum = unchecked(above + (above & matches) + (carries[row] ? 1UL : 0));
            carries[row] = (sum < above) | (carries[row] & (sum == above));
            above = sum | (above & ~matches);
            rows[row] = above;
        }
    }
}
