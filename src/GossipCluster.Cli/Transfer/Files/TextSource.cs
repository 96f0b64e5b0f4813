using System.Security.Cryptography;
using System.Text;
using GossipCluster.Cli.Paths;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A text file that is read several times. No byte is replaced silently, and a reader can limit the size of a record.</summary>
internal sealed class TextSource : IDisposable
{
    private const int BufferBytes = 64 << 10;
    private const int HashBytes = 8;

    private static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
    private static readonly Encoding Utf16 = new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true);
    private static readonly Encoding Utf16Big = new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true);

    private readonly MeteredFile _file;
    private readonly Encoding _encoding;
    private readonly (long, DateTime) _version;

    /// <param name="path">The file.</param>
    /// <param name="encoding">The encoding, unless the file shows its own; null for UTF-8.</param>
    /// <exception cref="CommandException">There is no such file, or it is not a text.</exception>
    public TextSource(string path, Encoding? encoding)
    {
        Path = path;
        if (FileKinds.OfForeign(path) is { } kind) throw new CommandException(kind);
        if (!File.Exists(path)) throw new CommandException(Directory.Exists(path) ? $"{path} is a folder." : $"There is no file {path}.");
        if (WholeFile.IsIncomplete(path)) throw new CommandException($"{path} is from an export that has not finished, so it lacks keys.");
        _file = new MeteredFile(path);
        try
        {
            if (!_file.CanSeek) throw new CommandException($"{path} is a pipe. The import checks all of it first, so save it as a file.");
            (_encoding, _version) = (EncodingOfStart() ?? encoding ?? Utf8, Version);
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    public string Path { get; }

    public string EncodingName => _encoding.WebName;

    /// <summary>The start of the SHA-256 of the file, in hex. It does not disturb an open reader.</summary>
    public string Hash => field ??= ComputeHash();

    /// <summary>True if another program has written to the file since it was opened.</summary>
    public bool HasChanged => Version != _version;

    private (long, DateTime) Version => (_file.Length, File.GetLastWriteTimeUtc(_file.SafeFileHandle));

    /// <summary>Finds an encoding such as windows-1252.</summary>
    /// <exception cref="CommandException">The name is unknown.</exception>
    public static Encoding EncodingNamed(string name)
    {
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        try
        {
            return Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            throw new CommandException($"'{name}' is not an encoding. Examples: windows-1252, iso-8859-2, shift_jis.", ExitCode.Usage);
        }
    }

    /// <summary>Reads from the start. An earlier reader must not be used any more.</summary>
    /// <param name="check">Gets the bytes since <see cref="BeginRecord"/> before more are read, and throws if they are too many.</param>
    public StreamReader Open(Action<long> check)
    {
        (_file.Position, _file.Count, _file.Check) = (0, 0, check);
        return new StreamReader(_file, _encoding, detectEncodingFromByteOrderMarks: false, BufferBytes, leaveOpen: true);
    }

    /// <summary>Starts to count the bytes of the next record.</summary>
    public void BeginRecord() => _file.Count = 0;

    /// <summary>Describes the first byte that the encoding does not allow. Readers decode ahead, so they do not know its line.</summary>
    public (long Line, string Cause) FindBadByte()
    {
        (_file.Position, _file.Check) = (0, null);
        var (decoder, bytes, letters, line, last) = (_encoding.GetDecoder(), new byte[BufferBytes], new char[4], 1L, '\0');
        try
        {
            for (int length; (length = _file.Read(bytes)) > 0;)
            {
                for (var at = 0; at < length; at++)
                {
                    if (decoder.GetChars(bytes, at, 1, letters, 0) == 0) continue;
                    if (letters[0] == '\r' || (letters[0] == '\n' && last != '\r')) line++;
                    last = letters[0];
                }
            }

            return (line, "The file ends in the middle of a character, so it is probably incomplete.");
        }
        catch (DecoderFallbackException)
        {
            // No text in an encoding of single bytes has a zero, so naming one would not help.
            if (_encoding is UTF8Encoding && HasZeroAtStart(bytes)) return (line, "This is a binary file, and neither CSV nor JSON Lines.");
            return (line, $"The text is not {_encoding.WebName}. Save the file as UTF-8, or name its encoding: --encoding windows-1252");
        }
    }

    public void Dispose() => _file.Dispose();

    private string ComputeHash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        var offset = 0L;
        while (RandomAccess.Read(_file.SafeFileHandle, buffer, offset) is > 0 and var length)
        {
            hash.AppendData(buffer, 0, length);
            offset += length;
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset(), 0, HashBytes);
    }

    private bool HasZeroAtStart(byte[] buffer)
    {
        _file.Position = 0;
        return buffer.AsSpan(0, _file.Read(buffer)).Contains((byte)0);
    }

    private Encoding? EncodingOfStart()
    {
        var start = new byte[4];
        return start[.._file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)] switch
        {
            [0xFF, 0xFE, 0, 0] or [0, 0, 0xFE, 0xFF] => throw new CommandException($"{Path} is in UTF-32. Save it as UTF-8."),
            [0xEF, 0xBB, 0xBF, ..] => Utf8,
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => Utf16,
            [0xFE, 0xFF, ..] or [0, not 0, ..] => Utf16Big,
            _ => null,
        };
    }

    /// <summary>In a class that derives from FileStream, all reads of blocks reach this one method.</summary>
    private sealed class MeteredFile(string path) : FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0)
    {
        public long Count { get; set; }

        public Action<long>? Check { get; set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            Check?.Invoke(Count);
            var length = base.Read(buffer, offset, count);
            Count += length;
            return length;
        }
    }
}
