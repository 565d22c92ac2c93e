using System.Text;

namespace Swim.Cli.Platform;

/// <summary>
/// Configures standard output and standard error at startup, before anything is written. It selects Unicode on Windows, and makes a
/// redirected standard error tolerate write failures.
/// </summary>
internal static class StandardWriters
{
    public static void Prepare()
    {
        var encoding = OperatingSystem.IsWindows() ? UseUnicode() : null;
        if (Console.IsErrorRedirected)
            Console.SetError(WriterOf(new LossyStream(Console.OpenStandardError()), encoding ?? Console.Error.Encoding));
    }

    // The default Windows code page would turn most non-Latin letters into question marks. Returns the encoding to use for files and pipes.
    private static UTF8Encoding UseUnicode()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        // Unlike UTF-8, UTF-16 doesn't change the console's code page, which would affect programs that run after this one.
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(WriterOf(Console.OpenStandardOutput(), utf8));
        return utf8;
    }

    private static StreamWriter WriterOf(Stream stream, Encoding encoding) => new(stream, encoding, bufferSize: -1) { AutoFlush = true };
}
