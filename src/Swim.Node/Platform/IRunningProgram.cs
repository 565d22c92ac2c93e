using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>A program and all that descends from it. Its owner calls <see cref="Kill"/> or <see cref="Release"/> in the end.</summary>
internal interface IRunningProgram
{
    /// <summary>The program itself. Its owner disposes of it.</summary>
    Process Process { get; }

    /// <summary>Asks the program itself to end.</summary>
    void Terminate();

    /// <summary>Ends them all. May be called again, from any thread.</summary>
    void Kill();

    /// <summary>The program has ended by itself, and what it left behind runs on: services are started so.</summary>
    void Release();
}
