// hold FEATURE: takes a seat of the vendor acme, and prints its state for each line of input. Exit code 3: the seat was
// lost at some time. A real product has the vendor's key in its code, where users can't replace it.
using Lic;

var wasLost = false;
try
{
    using var client = new LicenseClient(new("acme", Environment.GetEnvironmentVariable("LIC_VENDOR_KEY") ?? ""));
    var request = new SeatRequest(args.FirstOrDefault("")) { OnChange = _ => Volatile.Write(ref wasLost, true) };
    using var seat = client.Checkout(request);
    Console.WriteLine($"granted {seat.Id}");
    while (Console.ReadLine() is not null)
    {
        var state = seat.State;
        if (state != SeatState.Holding)
        {
            wasLost = true;
        }
        Console.WriteLine(state switch { SeatState.Holding => "holding", SeatState.Lost => "lost", _ => "ended" });
    }
    return Volatile.Read(ref wasLost) || !seat.Holds ? 3 : 0;
}
catch (LicenseException error)
{
    Console.Error.WriteLine($"{error.Message} ({error.Code})");
    return 1;
}
