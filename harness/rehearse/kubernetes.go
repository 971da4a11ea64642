package rehearse

// apiServerSeen holds the answers of the API server.
type apiServerSeen struct{}

func (r *rehearsal) kubernetesPromises(promiseFunc) {}
