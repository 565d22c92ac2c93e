using System.ComponentModel;
using System.Diagnostics;

namespace Swim.Conformance.Tests.Programs;

/// <summary>Knows whether this machine can run each language's program, and with which command.</summary>
internal static class Toolchains
{
    private static readonly string Python =
        Environment.GetEnvironmentVariable("SWIM_TEST_PYTHON") is { Length: > 0 } named ? named : "/usr/bin/python3";

    private static readonly Lazy<bool> HasNode = new(static () =>
        Succeeds("node", "-e", "process.exit(parseInt(process.versions.node) >= 22 ? 0 : 1)") && IsOnPath("npm"));

    private static readonly Lazy<bool> HasGrpcio = new(static () => Succeeds(Python, "-c", "import grpc, google.protobuf"));

    private static readonly Lazy<bool> HasPydantic = new(static () => Succeeds(Python, "-c", "from pydantic import TypeAdapter"));

    /// <summary>Gets the reason to skip the cases that need Pydantic 2, or null. Debian 12 has no package for it.</summary>
    public static string? WhyPydanticIsMissing =>
        HasPydantic.Value ? null : "Pydantic 2 is missing. Name an interpreter that has it in SWIM_TEST_PYTHON.";

    /// <summary>Returns the reason to skip a language's cases, or null. <c>test.sh --strict</c> looks for "apt-get install".</summary>
    public static string? WhyMissing(Language language) => language switch
    {
        _ when OperatingSystem.IsWindows() => "The conformance cases send SIGTERM, which Windows doesn't have.",
        Language.TypeScript when !HasNode.Value =>
            "Node.js 22 or later with npm is missing. Get it from nodejs.org, or on Debian 14 or later, run: apt-get install nodejs npm",
        Language.Python when !HasGrpcio.Value =>
            "Python with grpcio is missing. Name one in SWIM_TEST_PYTHON, or run: apt-get install python3-grpcio python3-protobuf",
        _ => null,
    };

    public static async Task<ProcessStartInfo> PrepareAsync(Language language, string script)
    {
        if (language == Language.TypeScript) await TypeScriptBuild.EnsureAsync();
        return language switch
        {
            Language.CSharp => new("dotnet", [Path.Combine(AppContext.BaseDirectory, "swim-conformance.dll")]),
            Language.TypeScript => new("node", [$"tests/conformance/typescript/{script}.mjs"]),
            _ => new(Python, [$"tests/conformance/python/{script}.py"]) { Environment = { ["PYTHONPATH"] = "src/python/src" } },
        };
    }

    private static bool IsOnPath(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Any(folder => File.Exists(Path.Combine(folder, program)));

    private static bool Succeeds(string program, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
            process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
