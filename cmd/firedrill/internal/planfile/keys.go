package planfile

// Name is the usual name of the file.
const Name = "firedrill.yaml"

// disastersKey is the only key without a matching flag of `firedrill run`. Package option lists the others.
const disastersKey = "disasters"

// Complication is the only key that differs from its flag: it takes a list, and adds a drill for each entry.
const Complication = "complication"

// AcceptHazard is the key for the hazards that a strict plan accepts.
const AcceptHazard = "accept-hazard"
